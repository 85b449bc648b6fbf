// Link this file into a C++ measuring program that contains `throw`. WASI's C++ library cannot unwind the stack, so
// every throw prints its message and ends the program as a failure. No `catch` block ever runs.
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <typeinfo>

// In the Itanium C++ ABI, the type_info of a class with a single base is followed by a pointer to that of the base.
static bool is_std_exception(const std::type_info *type) {
  const std::type_info &with_single_base = typeid(std::runtime_error);
  while (typeid(*type) == typeid(with_single_base)) type = *reinterpret_cast<const std::type_info *const *>(type + 1);
  return *type == typeid(std::exception);
}

extern "C" void *__cxa_allocate_exception(std::size_t bytes) noexcept {
  void *exception = std::malloc(bytes);
  if (exception == nullptr) std::abort();
  return exception;
}

extern "C" [[noreturn]] void __cxa_throw(void *thrown, std::type_info *type, void *(*)(void *)) {
  if (is_std_exception(type)) std::fprintf(stderr, "C++ exception: %s\n", static_cast<std::exception *>(thrown)->what());
  else std::fprintf(stderr, "C++ exception of the mangled type %s\n", type->name());
  std::abort();
}
