import '../../../replica/index.js'
