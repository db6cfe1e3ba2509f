"""The part of `lab-emergency` that knows the sample hospital's tables. It runs on the emergency server."""
