"""The console: the hospital as it is now, in a browser; `lab serve`."""
