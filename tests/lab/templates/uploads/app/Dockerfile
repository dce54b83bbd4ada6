FROM localhost/writer:one
COPY --chmod=755 upload /www/cgi-bin/upload
COPY version /www/index.html
CMD ["sh", "-c", "httpd -f -p 8080 -h /www & trap 'exit 0' TERM; wait"]
