FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
COPY vendor /vendor
COPY src /www
EXPOSE 80
CMD ["/bin/sh", "-c", "httpd -f -p 80 -h /www & trap 'exit 0' TERM; wait"]
