"""Modules that `npm run codegen` writes."""
