FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
COPY start.sh /
EXPOSE 80
CMD ["/bin/sh", "/start.sh"]
