"""Orders tea every few seconds, and prints the shop's response."""
import os
import time
import urllib.request

url = f"http://{os.environ['WEB_ENDPOINT']}/?tea"
while True:
    try:
        with urllib.request.urlopen(url, timeout=5) as answer:
            print(answer.read().decode().strip(), flush=True)
    except OSError as error:
        print(f"No answer: {error}", flush=True)
    time.sleep(5)
