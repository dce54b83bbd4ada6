FROM localhost/web:one
COPY www /www
