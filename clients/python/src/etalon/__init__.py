"""Client of an etalon network."""

from .errors import EtalonError

__all__ = ["EtalonError"]
