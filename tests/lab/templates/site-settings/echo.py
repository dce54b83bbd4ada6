"""A gRPC server that returns each message of a stream in capitals. With arguments, its client.
  echo.py [ADDRESS CA_FILE]
"""
import concurrent.futures
import os
import queue
import sys

import grpc

if len(sys.argv) == 1:
    method = grpc.stream_stream_rpc_method_handler(lambda messages, _: (each.upper() for each in messages))
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(), [grpc.method_handlers_generic_handler("Echo", {"Say": method})])
    server.add_insecure_port(f"0.0.0.0:{os.environ['PORT']}")
    server.start()
    server.wait_for_termination()
else:
    with open(sys.argv[2], "rb") as authority:
        channel = grpc.secure_channel(sys.argv[1], grpc.ssl_channel_credentials(authority.read()))
    messages = queue.Queue()
    answers = channel.stream_stream("/Echo/Say")(iter(messages.get, None), timeout=20)
    for word in (b"one", b"two"):
        messages.put(word)
        print(next(answers).decode())
    messages.put(None)
    print(list(answers), answers.code().name)
