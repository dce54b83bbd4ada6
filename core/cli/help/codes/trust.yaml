# The usual cause and the fix of each problem code in core/base/codes/trust.ts.

TRUST_CERTIFICATE_INVALID:
  cause: >-
    A certificate or private key is truncated, damaged or in an unsupported format. The file belongs
    to a context or to the host's `trust` directory.
  fix: >-
    For a context, run `khutulun context create NAME` on a host. For a host, restore its `trust`
    directory from a backup, or join again with a new token as the message describes. See
    operate/backup.md in the manual.

TRUST_CERTIFICATE_FOREIGN:
  cause: >-
    The certificate was not issued by this cluster's current certificate authority (CA), or was
    issued for another purpose. Certificates from before a CA rotation are also rejected. An agent
    also rejects a context whose role it does not know yet.
  fix: >-
    For remote access, create a new context on a host with `khutulun context create NAME`. A host
    with such a certificate must join the cluster again. Upgrade an older agent. See operate/remote-access.md in the manual.

TRUST_CERTIFICATE_EXPIRED:
  cause: >-
    The certificate of a context or an agent is outside its validity period, or a clock is wrong.
    Contexts last 90 days by default.
  fix: >-
    Check the clocks on both machines with `timedatectl`. Replace an expired context with `khutulun
    context create NAME` on a host. For an agent's certificate, run `systemctl restart khutulun` on
    that host to renew it. See operate/rotate-keys.md in the manual.

TRUST_CERTIFICATE_EARLY:
  cause: >-
    The certificate's validity starts in the future. This host's clock is behind, or the clock of
    the issuing host was ahead.
  fix: >-
    Run `timedatectl set-ntp true` on both machines, and try again. If a context was created while a
    clock was wrong, create the context again.

TRUST_CERTIFICATE_REVOKED:
  cause: >-
    The context was revoked, or the host was removed from the cluster. The cluster refuses all
    requests with this certificate.
  fix: >-
    For a context, run `khutulun context create NAME` on a host. To bring back a removed host, run
    `khutulun leave` on that host, then `khutulun join TOKEN` with a new token. See
    operate/rotate-keys.md in the manual.

TRUST_CERTIFICATE_MISSING:
  cause: >-
    The agent's network API requires a client certificate from the cluster, and the request had
    none. The request was refused.
  fix: >-
    Run the command on a host, or create a context with `khutulun context create NAME`. For another
    HTTPS client, `khutulun context create --help` explains how to get PEM files. See
    operate/remote-access.md in the manual.

TRUST_REQUEST_INVALID:
  cause: >-
    The agent refused a certificate signing request from a joining host or for a new context. The
    request is malformed, or has an invalid name, role or signature.
  fix: >-
    Use a name that consists of letters, digits, dots and dashes, and the same Khutulun version on
    both machines. Then repeat the command.

TRUST_TOKEN_INVALID:
  cause: >-
    The argument of `khutulun join` is not a complete token. The token was probably truncated or
    split across lines when you copied it.
  fix: >-
    Copy the whole token as one line, or create a new token with `khutulun cluster token create` on
    a host of the cluster.

TRUST_TOKEN_EXPIRED:
  cause: >-
    The join token's lifetime has ended, or a host's clock is ahead. The host did not join.
  fix: >-
    Check the clock with `timedatectl`. Run `khutulun cluster token create` on a host of the
    cluster, and join with the new token.

TRUST_TOKEN_USED:
  cause: >-
    The token allows a single join, and another host has already joined with it. This host did not
    join.
  fix: >-
    Create a new token with `khutulun cluster token create`. If you do not recognize the host in the
    message, treat the token as leaked. See operate/rotate-keys.md in the manual.

TRUST_TOKEN_REFUSED:
  cause: >-
    The token was revoked or removed, or was not created in this cluster. A restore of the shared
    state also invalidates all tokens. The host did not join.
  fix: >-
    Run `khutulun cluster token create` on a host of the cluster, and join with the new token.

TRUST_WRONG_AUTHORITY:
  cause: >-
    The server's certificate does not match the cluster in your join token or context. The cluster's
    certificate authority was rotated, or a different machine answers at that address.
  fix: >-
    Check that the address belongs to a host of your cluster. Then create a new token with `khutulun
    cluster token create`, or a new context with `khutulun context create NAME`. See
    operate/remote-access.md in the manual.

TRUST_OTHER_CLUSTER:
  cause: >-
    The joining host has mounted the state directory of one cluster, but uses a token from another
    cluster. The host did not join.
  fix: >-
    Mount the share of the token's cluster and run `khutulun join TOKEN --state DIR`, or use a token
    from the cluster whose share is mounted.

TRUST_CLOCK_OFF:
  cause: >-
    Certificates and tokens depend on correct clocks, so Khutulun refused the request. The message
    states the difference and the allowed maximum.
  fix: >-
    Run `timedatectl set-ntp true` on both hosts, wait until `timedatectl` shows a synchronized
    clock, and repeat the command.

TRUST_NAME_TAKEN:
  cause: >-
    Host names must be unique, and the cluster has a host with this name that is not known to be
    down. This machine did not join.
  fix: >-
    Rename this machine with `hostnamectl hostname NAME`, and join again. If this machine replaces
    that host, wait until `khutulun host list` shows the host as down, then join again.

TRUST_HOST_BELONGS:
  cause: >-
    The host already has keys from an earlier `khutulun seed` or `khutulun join`, for this cluster
    or another cluster. The keys were not changed.
  fix: >-
    To resume the existing membership, mount that cluster's share and run `khutulun seed`. To switch
    clusters, run `khutulun leave` first. If the old cluster is gone, run the command from the
    message to delete the old keys.

TRUST_HOST_USED:
  cause: >-
    `khutulun leave` was refused because instances are still assigned to this host, or because this
    is the last live host. The host remains a member.
  fix: >-
    Run `khutulun host drain HOST --with-data`, then leave again. To shut down the whole cluster,
    delete its services, run `khutulun uninstall`, and remove the files that the message lists. See
    operate/hosts.md in the manual.

TRUST_STATE_DIFFERS:
  cause: >-
    The joining host wrote a test file to its state directory, and a host of the cluster could not
    see the file. One of the directories is a copy and not the shared mount. The host did not join.
  fix: >-
    Compare `findmnt --target DIR` on both hosts, and mount the same share on both. Then run
    `khutulun join TOKEN --state DIR`. See operate/shared-storage.md in the manual.

TRUST_ROLE_REFUSED:
  cause: >-
    The context's role or namespaces do not allow the request, a deployer's namespace is not
    confined, or the request is reserved for agents. `khutulun leave` is also refused through any
    remote context. Nothing was changed.
  fix: >-
    `khutulun context list` shows the context's rights. Use a context with the required role, or run
    the command directly on a host. Run `khutulun leave` on the host that is leaving. See
    operate/remote-access.md in the manual.

TRUST_KEYS_INVALID:
  cause: >-
    The file with the keys that encrypt membership messages between hosts is damaged or incomplete.
  fix: >-
    No action is normally needed, because the agent fetches the keys from other hosts. If the
    problem persists, run `khutulun doctor` and `khutulun cluster key list`, and check that other
    hosts are reachable.

TRUST_KEYS_UNFINISHED:
  cause: >-
    A rotation of the gossip key or certificate authority (CA) is incomplete, because a host did not
    respond or another rotation is running. Services keep running. No host can join during a CA
    rotation.
  fix: >-
    Start, upgrade or remove the host that the message names. Then resume with `khutulun cluster key
    rotate`, or with `khutulun cluster authority rotate --confirm` for a CA rotation. See
    operate/rotate-keys.md in the manual.

TRUST_CONNECTION:
  cause: >-
    The agent cannot provide an instance with its TLS certificate. Usually the host has just joined
    and has not received the key yet. Other causes are a deleted target service, a missing user, and
    a full disk.
  fix: >-
    On a new host, wait a minute, and check with `khutulun host list` that other hosts are up.
    Otherwise, fix the cause that `khutulun why SERVICE` shows. See deploy/mutual-tls.md in the
    manual.

TRUST_ACME:
  cause: >-
    The order at the ACME server, such as Let's Encrypt, failed. Common causes are wrong DNS
    records, a blocked port 80, a failing `dns_command`, a wrong account key, and a rate limit. An
    existing certificate stays in use.
  fix: >-
    Read the error with `khutulun cluster status`, and check the expiry date with `khutulun
    certificate list`. Fix the cause: the agents retry automatically, or you can run `khutulun
    certificate renew SERVICE`. See deploy/sites.md in the manual.

TRUST_CERTIFICATE_UNKNOWN:
  cause: >-
    The service has no Certificate node with this name, or no instance on a live host has received
    the certificate yet. Nothing was renewed.
  fix: >-
    Check the name with `khutulun certificate list`. If the certificate has not been issued, run
    `khutulun why SERVICE`.

TRUST_SECRET_IN_USE:
  cause: >-
    The services or the alert receiver that the message names still need the secret. The secret was
    not removed.
  fix: >-
    Deploy those services without the secret, or remove the receiver with `khutulun alert remove
    NAME`. To change only the value, run `khutulun secret set NAME`. See deploy/secrets.md in the
    manual.

TRUST_SECRET_INVALID:
  cause: >-
    The secret is not encrypted for this host, is damaged, or is too large. The code is also used if
    the agent cannot deliver a secret, because the instance's user is missing, the runtime directory
    is not writable, or the value does not fit in a variable or a command, and if a site cannot use
    the value as its login or certificate.
  fix: >-
    If the host cannot decrypt the secret, set it again with `khutulun secret set NAME`, and for a
    restricted secret pass `--host` for each host that may read it. Otherwise, create the user or
    repair the directory. For a value that does not fit in a variable, use `secrets` instead of
    `secret_values` in the template. See deploy/secrets.md in the manual.

TRUST_SECRET_UNKNOWN:
  cause: >-
    The namespace has no secret with this name. A service can use only secrets from its own
    namespace, and the secrets must exist before the deploy.
  fix: >-
    Check the name with `khutulun secret list`, or create the secret with `khutulun secret set NAME
    --namespace NAMESPACE --file FILE`. For an imported Procfile, deploy with `--env-file FILE`. See
    deploy/secrets.md in the manual.

TRUST_MATERIAL_MISSING:
  cause: >-
    The certificate and keys in the host's `trust` directory are missing, or the agent's user cannot
    read them. The agent cannot authenticate to other hosts.
  fix: >-
    Correct the owner and permissions of the directory that the message names, and restart the
    agent. If the files are lost, restore the directory from a backup, or join again with a new
    token as the message describes. See operate/backup.md in the manual.

TRUST_TOKEN_UNKNOWN:
  cause: >-
    The cluster has no join token with this ID, so nothing was revoked. The command needs the
    token's ID, not the token itself.
  fix: >-
    Find the ID with `khutulun cluster token list`, then run `khutulun cluster token revoke ID`.

TRUST_CONTEXT_LIMIT:
  cause: >-
    The cluster records every context that it issues, and has reached the limit of valid contexts,
    or the limit of contexts that issued each other in a chain. No certificate was issued.
  fix: >-
    List the contexts with `khutulun context issued`, and revoke unused ones. To start a new chain,
    run `khutulun context create` on a host. See operate/review-access.md in the manual.

TRUST_CONTEXT_UNKNOWN:
  cause: >-
    This user has no context with this name on this machine. The name comes from the command line,
    from `KHUTULUN_CONTEXT`, or from an earlier `khutulun context use`.
  fix: >-
    List the contexts with `khutulun context list`, or import one with `khutulun context add FILE`.
    To use the local agent, unset `KHUTULUN_CONTEXT` and run `khutulun context use none`. See
    operate/remote-access.md in the manual.
