# The usual cause and the fix of each problem code in core/base/codes/api.ts.

API_BAD_REQUEST:
  cause: >-
    The agent rejected the request because the body is not JSON, a field is invalid, or the route
    needs a different kind of connection. If the `khutulun` command sent the request, the command
    and the agent may have different versions.
  fix: >-
    Correct the field that the message names. The agent describes valid requests at
    `/v1/openapi.json`. If the versions differ, upgrade the older side. See operate/upgrade.md in
    the manual.

API_NOT_FOUND:
  cause: >-
    The agent does not know the method and path of the request. If the `khutulun` command sent the
    request, the agent is usually older than the command.
  fix: >-
    Upgrade the package on the agent's host, or run `khutulun install` there with the new
    executable. For your own client, look up the routes at `/v1/openapi.json`. See
    operate/upgrade.md in the manual.

API_BODY_TOO_LARGE:
  cause: >-
    The request exceeds the size limit that the message states, often because a template includes
    large files. The agent did not process the request.
  fix: >-
    Remove unneeded files from the template, or refer to large artifacts by URL. Then repeat the
    command.

API_TOO_MANY_CHANGES:
  cause: >-
    A context without administrator rights has sent more changes to one agent than the rate limit
    allows, usually from a script that retries without a pause. The agent did not process the
    request.
  fix: >-
    Wait a minute, then repeat the command. An administrator can list the requests with
    `khutulun audit --who NAME`.

API_AGENT_NOT_RUNNING:
  cause: >-
    The agent on this host is stopped, has crashed or is still starting, or the command uses the
    wrong socket. Services under systemd keep running without the agent, except exclusive instances
    and instances that an Isolation policy stops.
  fix: >-
    Run `systemctl start khutulun`, and read `journalctl -u khutulun` if the agent does not start.
    If the agent is running, use the same user and `--root` as the agent. For a remote cluster, use
    `khutulun context use NAME`.

API_AGENT_RUNNING:
  cause: >-
    Only one agent can run for each host and root directory, and another agent holds the lock on the
    socket. The second agent did not start.
  fix: >-
    Use the running agent, or stop it first with `systemctl stop khutulun`. For a separate test
    agent, use `khutulun seed --root DIR`.

API_SOCKET_FORBIDDEN:
  cause: >-
    Only root and the agent's user may use the agent's socket. An agent also reports this code at
    its start if the agent cannot make the socket's directory private.
  fix: >-
    Run the command with `sudo` or as the agent's user. If the agent does not start, correct the
    owner of the directory that the message names. To give another person access, create a context.
    See operate/remote-access.md in the manual.

API_SOCKET_PATH:
  cause: >-
    Linux limits the path of a Unix socket to 108 bytes, and the agent's socket is below a directory
    with a long path. The agent did not start.
  fix: >-
    Start the agent with a shorter directory in `--root` or `KHUTULUN_ROOT`.

API_ADDRESS_TAKEN:
  cause: >-
    The agent or the dashboard could not open its TCP port. Another program uses the port, the
    address does not belong to this host, or the user may not open the port.
  fix: >-
    Find the other program with `ss -ltnp`, and check the host's addresses with `ip address`. Stop
    that program, or choose another `--address` for the agent or another `--port` for the dashboard.

API_UNREACHABLE:
  cause: >-
    The connection to an agent failed at every known address. The agents are down, a firewall blocks
    the port, or the addresses in the context or join token are outdated.
  fix: >-
    Check `systemctl status khutulun` on the hosts, and open TCP port 7947. If the addresses have
    changed, run `khutulun context create NAME` or `khutulun cluster token create` on a host. See
    operate/remote-access.md in the manual.

API_CONNECTION_LOST:
  cause: >-
    The agent restarted or the network failed after the request was sent. The agent may or may not
    have carried out the request, and any output is incomplete.
  fix: >-
    Check the agent with `journalctl -u khutulun`, and check the result with `khutulun event list`.
    Then repeat the command if necessary. Before you repeat a script or job, check whether it has
    already run.

API_SIGN_IN_REFUSED:
  cause: >-
    Each address that `khutulun dashboard` prints signs in one browser, until the command ends. This
    browser did not use such an address, or the address was already used or has expired. If the
    dashboard has a password, the session has ended, or the client sent too many wrong passwords.
  fix: >-
    Run `khutulun dashboard` again, and open the complete address that the command prints. If the
    dashboard has a password, reload the page and sign in. See operate/dashboard.md in the manual.

API_SITE_REFUSED:
  cause: >-
    The dashboard accepts requests only under its own address and from its own pages. The browser
    used another host name, a reverse proxy changed the `Host` or `Origin` header, or another
    website sent the request.
  fix: >-
    Open the exact address that `khutulun dashboard` prints. Behind a reverse proxy, pass the public
    URL to `--behind-proxy`, and make the proxy forward both headers unchanged. See
    operate/dashboard.md in the manual.
