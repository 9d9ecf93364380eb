# No routes.
