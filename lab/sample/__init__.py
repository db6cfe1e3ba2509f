"""The sample hospital: the default site. The rest of the lab reaches it only through `plugins/`."""

PACKAGE = __name__
