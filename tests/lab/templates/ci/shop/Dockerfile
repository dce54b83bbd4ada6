FROM postgres:17
RUN mkdir /www && chown 33:44 /www
COPY app /bin/app
STOPSIGNAL SIGTERM
CMD ["app", "web"]
