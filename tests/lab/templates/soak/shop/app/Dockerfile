FROM localhost/psql:1
COPY app /bin/app
ARG BUILD
RUN test "$BUILD" != broken && echo "$BUILD" > /build
