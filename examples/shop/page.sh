#!/bin/sh
# The shop's page: /?tea orders tea.
orders="http://$DB_ENDPOINT/cgi-bin/orders"
if [ -n "$QUERY_STRING" ]; then
  wget -q -O /dev/null --post-data "$QUERY_STRING" "$orders"
fi
printf 'Content-Type: text/plain\r\n\r\n'
echo "Orders so far: $(wget -q -O - "$orders" | wc -l)"
