"""Adds one machine if a job has waited in "inbox" for more than five minutes."""
import http.client, json, os, socket, time

WAIT_SECONDS_MAX = 300


def mesh(method, path, body=None):
    connection = http.client.HTTPConnection("mesh")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.settimeout(60)
        connection.sock.connect(os.environ["KHUTULUN_MESH"])
        connection.request(method, f"/v1/{path}", body and json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"{response.status} {response.read().decode()}")
        return json.load(response)


def check():
    late = sum(time.time() - job.stat().st_mtime > WAIT_SECONDS_MAX for job in os.scandir("inbox"))
    if late == 0:
        return
    view = mesh("GET", "self")
    machines = view["inputs"]["machines"]
    ready = sum(worker["phase"] == "ready" for worker in view["all"]["worker"])
    # If a machine is still booting or cannot join, another machine would not help.
    if ready < machines:
        return
    why = f"late jobs: {late}"
    mesh("POST", "propose", {"inputs": {"machines": machines + 1}, "if": {"machines": machines}, "why": why})
    print(f"Requested machine-{machines}; {why}")


os.makedirs("inbox", exist_ok=True)
while True:
    try:
        check()
    except (OSError, http.client.HTTPException) as error:
        print(f"Retrying in 30 seconds: {error}")
    time.sleep(30)
