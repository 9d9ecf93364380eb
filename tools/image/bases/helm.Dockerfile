# Stands for the stage helm-from-source: the same program in the same place.
FROM scratch
COPY helm /usr/bin/
