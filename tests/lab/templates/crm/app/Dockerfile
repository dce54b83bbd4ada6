FROM web:one
COPY --from=redis:one / /
COPY --chmod=755 upload /www/cgi-bin/upload
USER writer
EXPOSE 3000
CMD ["sh", "-c", "httpd -f -p 3000 -h /www & trap 'exit 0' TERM; wait"]
