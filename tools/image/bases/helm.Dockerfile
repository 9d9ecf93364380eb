# Stands for the image alpine/helm: the same program in the same place.
FROM scratch
COPY helm /usr/bin/
