# The usual cause and the fix of each problem code in core/base/codes/agent.ts.

AGENT_FORWARD:
  cause: >-
    The agent on the instance's host could not open a TCP connection to the port that you named.
  fix: >-
    Use the port on which the program itself listens. In a container, the program must listen on
    all addresses, and not only on 127.0.0.1.

AGENT_STALE_PLAN:
  cause: >-
    A service or the cluster changed after you previewed or saved the plan, so the plan does not
    match the steps that would run. The outdated plan was not applied.
  fix: >-
    Run the command again to get a new plan, and review the new plan before you apply it. `khutulun
    service history SERVICE` shows recent changes to the service.

AGENT_STEP_FAILED:
  cause: >-
    The agent could not complete one step for an instance, such as writing a file, running a command
    or starting a unit. Earlier steps stay in effect, and steps that depend on the failed step wait.
  fix: >-
    Run `khutulun why SERVICE` to see the step, the host and the error. If the cause is on the host,
    fix it there, and the agent retries automatically. If the template is wrong, correct the
    template and deploy again.

AGENT_STEP_LASTS:
  cause: >-
    An instance is waiting for a slow step, such as an image download, a package installation or a
    script, or for open connections to close before the instance stops. Nothing has failed.
  fix: >-
    No action is needed: the agent continues when the step ends. If the wait is too long, run
    `khutulun why SERVICE` to see the step and its progress.

AGENT_STEP_SKIPPED:
  cause: >-
    The agent did not run a step because an earlier step failed. As a warning, the code means that
    the agent was shutting down, or that a newer change of the service replaced the plan.
  fix: >-
    Find the failed step with `khutulun why SERVICE` and fix its cause. The agent then runs the
    skipped step automatically. The warning needs no action.

AGENT_CHILD_SERVICE:
  cause: >-
    You are deploying to the name of a child service, which an instance of another service created.
    This is a warning: the service is still deleted when its parent is deleted.
  fix: >-
    No action is needed if you meant to change the child service. For an independent service, deploy
    under another name. See deploy/self-managing-services.md in the manual.

AGENT_CHILDREN_DELETED:
  cause: >-
    Instances of the service have deployed child services, and deleting the parent also deletes the
    child services that the warning lists.
  fix: >-
    No action is needed if you want to delete all these services. To keep the data of a child
    service, export the data first with `khutulun data export`. See deploy/self-managing-services.md
    in the manual.

AGENT_ADOPT:
  cause: >-
    `khutulun adopt` found no running systemd unit or podman container with this name on the agent's
    host, or the host does not run systemd. Nothing was changed.
  fix: >-
    Run the command on the host that runs the program, and check the name with `systemctl list-units
    --type=service` or `podman ps`. If the unit is stopped, start it first. See deploy/import.md in
    the manual.

AGENT_EJECT:
  cause: >-
    `khutulun eject` refuses a service that depends on the agent: a parent or child service, a
    service with an exclusive instance or an Isolation policy, or a service on a host without
    systemd. The command also refuses a service that is being deleted. Nothing was changed.
  fix: >-
    Remove the setting that the message names from the template, or move the instances to hosts with
    systemd. Deploy the service again, then repeat `khutulun eject SERVICE`. See deploy/import.md in
    the manual.

AGENT_COMMAND_MISSING:
  cause: >-
    A step needs a program, such as podman, that is not installed on the host or that the agent may
    not execute. The instance waits until the step succeeds.
  fix: >-
    Install the program on the host that the message names, or make the program executable. The
    agent then retries automatically.

AGENT_ARTIFACT_CHANGED:
  cause: >-
    A file of the template has different contents in shared storage than when the service was
    deployed. Someone edited the file by hand, or the storage is damaged. The agent removed its copy
    of the file, and the step failed.
  fix: >-
    Deploy the service again from the original files: `khutulun service deploy SERVICE TEMPLATE`. If
    nobody edited the file, check the disks of the file server.

AGENT_NOT_READY:
  cause: >-
    An instance did not become ready or did not stop within its time limit, or the instance failed
    again soon after an update. The agent keeps trying, unless the failure rolls the update back.
  fix: >-
    Run `khutulun why SERVICE` and `khutulun service logs SERVICE` to find the cause. Check that the
    health check matches the program and allows enough time for the start. See
    deploy/health-checks.md in the manual.

AGENT_UNHEALTHY:
  cause: >-
    The instance is running, but fails its health check. A new instance stays in the phase
    `starting`, and an instance that was ready becomes `degraded`. The agent restarts the instance
    only if the check has `restart_after`.
  fix: >-
    Run `khutulun why SERVICE` for the result of the check, and `khutulun service logs SERVICE` for
    the program's output. Fix the program or the check. The instance becomes ready when the check
    passes. See deploy/health-checks.md in the manual.

AGENT_SUPERSEDED:
  cause: >-
    Before a deploy was complete, someone deployed another version, rolled the service back or deleted it. The newer request takes effect, so the version of this deploy may never run.
  fix: >-
    See who made the newer request with `khutulun service history SERVICE`. Deploy again only if your version should replace it.

AGENT_ROLLED_BACK:
  cause: >-
    An instance failed during a rolling update, so Khutulun returned the service to its previous
    version. If the change was a restart, Khutulun stopped the restart, and the other instances keep
    running.
  fix: >-
    Run `khutulun why SERVICE` and `khutulun service logs SERVICE` to see why the instance failed.
    Fix the cause, then repeat the update or restart. See deploy/rolling-updates.md in the manual.

AGENT_NEVER_DONE:
  cause: >-
    The plugin that manages the instance requests more steps after every round, or still reports
    resources after the last step of a removal. This is usually a bug in the plugin. The update or
    removal of the instance is incomplete.
  fix: >-
    Check that no other tool, such as a configuration manager, reverts the agent's changes on the
    host. Otherwise, send the output of `khutulun why SERVICE` to the plugin's author.

AGENT_SERVICE_USER:
  cause: >-
    Each service has a system user with the same id on every host, from 70000 to 99999. Another user
    or group of this host already has that id, or no id is free. Or the program's folder has the
    data of an earlier `Directory` of the same name, or its plugin cannot run a command as that user.
  fix: >-
    Give the other account a different id, or exclude the host with a Placement policy. To use an
    existing account instead, set the property `user`. If the message names a folder, rename the node.

AGENT_HOST_UNSUITABLE:
  cause: >-
    The changed template uses a feature that needs another program, a newer version or a kernel
    module on the instance's host. Nothing was changed.
  fix: >-
    Install the software that the message names, or move the instance to another host. Then deploy
    again.
AGENT_IPV6_NOT_FORWARDED:
  cause: >-
    Root's podman connects containers only over IPv4. If a container's sites or connections use a
    host's IPv6 address, the deploy is refused. A port that names an IPv6 address gets a warning.
  fix: >-
    Remove the IPv6 address from the port, or give the hosts IPv4 addresses. A process, a container
    on the host's network and a rootless container can use IPv6.
AGENT_START_UNMET:
  cause: >-
    The template names a user, group or directory that is missing on the instance's host. This is a
    warning: the deploy can proceed, but the program cannot start.
  fix: >-
    Run the command from the message on that host to create the user, group or directory. If the
    name is wrong, correct the template and deploy again.

AGENT_PROCESS_DIED:
  cause: >-
    The instance's program exited or crashed. Common causes are a configuration error, a port that
    is in use, and a program that puts itself into the background.
  fix: >-
    Read the output with `khutulun service logs SERVICE`, and fix the error. Programs must stay in
    the foreground. If the instance does not restart automatically, run `khutulun service restart
    SERVICE`. See operate/troubleshoot.md in the manual.

AGENT_WRONG_MODE:
  cause: >-
    All agents of a cluster run in the same mode: as root (system mode) or as an ordinary user (user
    mode). This agent has the other mode, so the agent did not start.
  fix: >-
    If the cluster was created by root, run the command as root. Otherwise, run the command as the
    user that created the cluster. See operate/hosts.md in the manual.

AGENT_ALREADY_RUNNING:
  cause: >-
    An agent already holds this host's lock file, usually because the agent is installed as a
    systemd unit. The second agent did not start, and the running agent is not affected.
  fix: >-
    Use the running agent: check it with `systemctl status khutulun`. To run an agent in the
    foreground, first run `systemctl stop khutulun`. For an agent without root, add `--user` to both
    commands.

AGENT_PEER_UNREACHABLE:
  cause: >-
    The request needs the agent of another host, for example to read logs, run a command or copy
    data. That host is down, its agent is stopped, or the network between the hosts is interrupted.
  fix: >-
    Check the host with `khutulun host list`. Start the host or its agent, check that TCP port 7947
    is open between the hosts, and repeat the command. A move that is in progress resumes
    automatically. See operate/recover-host.md in the manual.

AGENT_ISOLATED:
  cause: >-
    This host cannot reach shared storage, or has an outdated copy of the state, or the state is being restored from a backup.
    Running instances keep running, except exclusive instances and instances that an Isolation
    policy stops. Deploys and failover do not work.
  fix: >-
    Repair the file server, the network or the mount, and check with `khutulun doctor`. The agent
    resumes automatically. During a restore, wait, and check that every host has mounted the new
    share. See operate/recover-storage.md in the manual.

AGENT_NOT_SEEDED:
  cause: >-
    The agent found no `agent.yaml` in its configuration directory. The host has never created or
    joined a cluster, has left its cluster, or the agent was started as a different user.
  fix: >-
    To create a cluster, run `khutulun seed`. To join a cluster, run `khutulun cluster token create`
    on one of its hosts, then `khutulun join TOKEN` on this host. See operate/hosts.md in the
    manual.

AGENT_OTHER_MACHINE:
  cause: >-
    The agent's `agent.yaml` is on a network file system, such as a shared home directory, and was
    written by another machine. Two machines must not use the same host identity, so the agent did
    not start.
  fix: >-
    Run the agent as root, or as a user whose home directory is on a local disk. If this machine has
    replaced the other machine, delete the `machine` line from the file that the message names.

AGENT_DUPLICATE_HOST:
  cause: >-
    This machine has a copy of another host's disk, as after cloning a virtual machine. The agent
    has stopped that host's units here, and changes nothing in the cluster, even if the original
    host goes down.
  fix: >-
    Give the machine a name of its own, and run `khutulun join TOKEN` to add it as a new host. To
    replace the original instead, switch the original off, and delete the file that the message
    names.

AGENT_ALREADY_SEEDED:
  cause: >-
    `khutulun seed` found a cluster in the state directory, but this host is not a member or you
    gave a different cluster name. An installed agent also reports this code after `khutulun leave`.
    The existing cluster was not changed.
  fix: >-
    To join the cluster, run `khutulun cluster token create` on one of its hosts, then `khutulun
    join TOKEN` on this host. To create another cluster, run `khutulun seed --state DIR` with an
    empty directory. If the host has left for good, run `khutulun uninstall`.

AGENT_ALREADY_JOINED:
  cause: >-
    A host can belong to only one cluster, and this host's `agent.yaml` names a different cluster.
    The host did not join.
  fix: >-
    Drain the host in its current cluster, run `khutulun leave`, and join again. If that cluster
    does not exist any more, run the command from the message to delete the old membership. See
    operate/hosts.md in the manual.

AGENT_ADDRESS_GONE:
  cause: >-
    The IP address in the host's `agent.yaml` is not configured, because the network is down or DHCP
    assigned a new address. The agent waits for the address. As a warning, the code means that the
    agent has switched to the address of the default route.
  fix: >-
    Check `ip address`, and bring the interface up: the agent continues automatically. To use
    another address, change the address in `agent.yaml`. The warning needs no
    action, but a static address prevents it.

AGENT_RENAMED:
  cause: >-
    A host keeps the name under which it joined, because its certificate and instances use that
    name. This is a warning: the agent works normally under the old name.
  fix: >-
    No action is needed. To use the new name, run `khutulun host drain HOST --with-data`, then run
    `khutulun leave` and `khutulun join TOKEN` on the renamed machine. See operate/hosts.md in the
    manual.

AGENT_NAME_ALIVE:
  cause: >-
    Another machine with this host name is sending heartbeats to the cluster, often because a
    virtual machine was cloned. This machine did not join.
  fix: >-
    Rename this machine with `hostnamectl hostname NAME`, and join again. If this machine replaces
    the other machine, stop the other agent first.

AGENT_OTHER_USER:
  cause: >-
    Files that this host writes to shared storage get a different owner than the cluster's files.
    The agent has a different user ID, or the NFS server maps this host's users differently. The
    host did not join.
  fix: >-
    Use the same numeric user ID for the agent on every host, and export the share to all hosts with
    the same squash options. Then join again. See operate/shared-storage.md in the manual.

AGENT_FENCED:
  cause: >-
    The agent refused a step so that an instance cannot run twice. Either this host could not write
    its heartbeat to shared storage, or an exclusive instance has already moved to another host.
  fix: >-
    Run `khutulun doctor` on the host, and restore access to shared storage: the agent then
    continues automatically. If the instance has moved, no action is needed. See
    concepts/shared-state.md in the manual.

AGENT_INSTANCE_FAILED:
  cause: >-
    An instance entered the phase `failed` while the command was waiting for a change to complete.
    The change stays in effect, so the service may be only partly ready.
  fix: >-
    Run `khutulun why SERVICE` and `khutulun service logs SERVICE`. Fix the cause and deploy again,
    or return to the previous version with `khutulun service rollback SERVICE`.

AGENT_STOPPED:
  cause: >-
    All instances of the service are stopped, and a restart of the whole service affects only
    running instances. Nothing was changed.
  fix: >-
    Start the instances with `khutulun service start SERVICE`.

AGENT_LOG_REFUSED:
  cause: >-
    The agent's user has no permission to read the log, usually because an agent without root cannot
    read the systemd journal. The instance itself is not affected.
  fix: >-
    As root, run `usermod --append --groups systemd-journal USER` for the agent's user, then reboot
    the host. If the message names a different log command, allow the user to run that command.

AGENT_BUILD_LOG:
  cause: >-
    The cluster keeps the output of each node's last build, once that build has ended. A node has no
    log if it uses the image of another node, or an image from `--with-images`.
  fix: >-
    Run `khutulun service logs SERVICE --build` without further arguments. `khutulun why SERVICE`
    shows the last line of a running build.
AGENT_BUILD_SYNTAX:
  cause: >-
    The Dockerfile uses syntax of BuildKit that the host's version of podman lacks. The build fails
    on that host, unless it skips the stage.
  fix: >-
    Rewrite the instruction, upgrade podman, or build with Docker on your machine: set
    `KHUTULUN_IMAGE_TOOL=docker`, and deploy with `--with-images`.
AGENT_IMAGE_UNPUBLISHED:
  cause: >-
    A host publishes the images of its containers in shared storage, so that other hosts need no
    registry and no build. This image is not stored for the architecture of the host that would run
    it: it has not run yet, its export is in progress, or shared storage is too full.
  fix: >-
    `khutulun why SERVICE` shows a failed export. Free space in shared storage, or keep the image's
    registry available.

AGENT_REHEARSAL_LONG:
  cause: >-
    A rehearsal simulates where instances would go if a host were drained or lost. In a large
    cluster, the simulation can exceed its time limit. This is a warning: only the prediction is
    missing.
  fix: >-
    No action is needed. To wait for the prediction, run `khutulun rehearse --drain HOST` or
    `khutulun rehearse --lose HOST`.

AGENT_RESTART_LIMIT:
  cause: >-
    The instance's program failed more often than its Restart policy allows. The instance stays
    failed, and the agent does not restart it again.
  fix: >-
    Read the output with `khutulun service logs SERVICE INSTANCE`, and fix the error. Then run
    `khutulun service restart SERVICE INSTANCE`.

AGENT_SERVICE_UNKNOWN:
  cause: >-
    The namespace has no service with this name, the service is being deleted, or its first deploy
    was interrupted. The code is also used if the service lacks the requested output.
  fix: >-
    Check the name with `khutulun service list`, and write `NAMESPACE/SERVICE` for a service in
    another namespace. To create the service, run `khutulun service deploy SERVICE TEMPLATE`.

AGENT_SERVICE_USED:
  cause: >-
    The services that the message lists would lose an account, a server, a served plugin, the cluster's last front or a
    floating address. The change is refused unless you confirm it.
  fix: >-
    Check the service's name and inputs: an input that is a map replaces the whole map. Otherwise,
    change or delete those services first, or repeat the command with `--confirm`.

AGENT_ACCOUNT:
  cause: >-
    The service connects to an account that the other service does not offer to this namespace or
    has not created yet, or the connection cannot be used as written. Nothing was changed.
  fix: >-
    Check the names, and deploy the other service first. An account in another namespace needs a
    grant. See deploy/connections.md in the manual.

AGENT_TEMPLATE_WARNING:
  cause: >-
    The author of the template warns about the inputs of this deploy. The deploy is not blocked.
  fix: >-
    Follow the advice in the warning, or accept the risk.

AGENT_ELSEWHERE:
  cause: >-
    The template connects to a node in another service, but that service, node or account does not exist,
    does not accept connections from other services, or has not opened its port yet. This is a
    warning: the connection does not work until the target is available.
  fix: >-
    Check the service and node names, and deploy the other service with a template that allows the
    connection. If the port stays closed, run `khutulun why SERVICE` for the other service, and
    check its hosts with `khutulun host list`. See deploy/connections.md in the manual.

AGENT_GENERATION_UNKNOWN:
  cause: >-
    The service has no earlier version that differs from the current version, or the requested
    generation never existed, was a deletion, or was pruned from the history. Nothing was changed.
  fix: >-
    Choose a request from `khutulun service history SERVICE`. If the version is not listed,
    deploy the old template again. See deploy/rolling-updates.md in the manual.

AGENT_GENERATION_INCOMPLETE:
  cause: >-
    The generation is in the service's history, but a template or plugin version that the generation
    needs has been removed from the cluster. The rollback did not start.
  fix: >-
    Register the same version again with `khutulun template register` or `khutulun plugin register`,
    and repeat the rollback. Alternatively, choose another request from `khutulun service history
    SERVICE`.

AGENT_INSTANCE_UNKNOWN:
  cause: >-
    The name matches no instance that the command can use. The name may be misspelled, or the
    instance may have been removed or moved. Instance names have the form `web-0`.
  fix: >-
    List the instances and their hosts with `khutulun instance list SERVICE`, and repeat the command
    with a listed name.

AGENT_JOB_UNKNOWN:
  cause: >-
    The service has no job with this name, or the job's history has no run with this number. An
    instance without a schedule runs continuously and is not a job.
  fix: >-
    List the jobs with `khutulun job list`, and the recorded runs with `khutulun job history SERVICE
    JOB`. See deploy/jobs.md in the manual.

AGENT_JOB_RUNS:
  cause: >-
    A job never runs twice at the same time, and the previous run has not finished. No new run was
    started.
  fix: >-
    Wait for the run to finish, or cancel the run with `khutulun job cancel SERVICE JOB`. Then start
    the job again.

AGENT_JOB_IDLE:
  cause: >-
    You tried to cancel a job that has no active run. The run may have just finished.
  fix: >-
    No action is needed. `khutulun job history SERVICE JOB` shows the result of the last run.

AGENT_JOB_AWAY:
  cause: >-
    The request for the job was refused, because the job was stopped by a command or the job's host
    is down.
  fix: >-
    Start a stopped job with `khutulun service start SERVICE JOB`. If the host is down, repeat the
    command after the host returns or the job fails over.

AGENT_RUN_UNKNOWN:
  cause: >-
    The template defines no workflow or scripted operation with this name, or the run ID is unknown.
    Only the newest 20 runs and the runs of the last hour are kept.
  fix: >-
    Use one of the names that the message lists, or add the operation or workflow to the template.
    List the recorded runs with `khutulun service runs SERVICE`.

AGENT_RUN_INPUT:
  cause: >-
    An input for `khutulun service run` is missing, undeclared or of the wrong type. The code is
    also used if you select instances or pass `--parallel` for a workflow, which defines its own
    targets. The run did not start.
  fix: >-
    Pass each input as `-i NAME=VALUE`, with the name and type that the template declares. For a
    workflow, omit instance names and `--parallel`.

AGENT_RUN_REFUSED:
  cause: >-
    A precondition is false, the workflow uses an unsupported feature, or the service has not
    started, is being deleted, or has too many recent runs. The code is also used if you try to
    change a run that has ended.
  fix: >-
    Check the service with `khutulun why SERVICE` and its runs with `khutulun service runs SERVICE`.
    Wait or correct the template, as the message indicates, then start the run again.

AGENT_RUN_FAILED:
  cause: >-
    A step of a workflow or operation failed on the instance and host that the message names. Steps
    that had already completed are not undone automatically.
  fix: >-
    Inspect the run with `khutulun service runs SERVICE RUN`. Fix the cause, check that the
    completed steps are safe to repeat, and start the run again with `khutulun service run`.

AGENT_RUN_INCOMPLETE:
  cause: >-
    A task was skipped, because a deploy removed its instance or its script during the run, or
    because a user skipped its host with `--forget`. This is a warning.
  fix: >-
    Inspect the run with `khutulun service runs SERVICE RUN`. If you still need the skipped tasks,
    start the run again with `khutulun service run`.

AGENT_PACKAGE_UNKNOWN:
  cause: >-
    No template, profile or plugin with this name is registered in the namespace, or the exact
    plugin version that a service uses was removed.
  fix: >-
    Check the name with `khutulun template list`, `khutulun profile list` or `khutulun plugin list`,
    and register the package if it is missing. To deploy a local template, give a path such as
    `./shop.yaml`.

AGENT_TYPE_UNKNOWN:
  cause: >-
    The type name is misspelled, the type is of a different kind than you requested, or the profile
    that defines the type is not registered.
  fix: >-
    List the available types with `khutulun type list`. To add a profile, use `khutulun profile
    register`.

AGENT_PACKAGE_USED:
  cause: >-
    The services that the message lists still use the template, profile or plugin. The package was
    not removed.
  fix: >-
    Delete those services, or deploy them without the package. Then remove the package again.

AGENT_TEMPLATE_MISSING:
  cause: >-
    You can omit the template only for a service that has been deployed before. This service has no
    previous template.
  fix: >-
    Check the service name with `khutulun service list`. For a new service, name a file, folder or
    registered template: `khutulun service deploy SERVICE TEMPLATE`.

AGENT_TEMPLATE_ENTRY:
  cause: >-
    The uploaded template has no YAML file at its top level, has several candidates, or lacks the
    main file that the request names.
  fix: >-
    Give the path of the main file instead of its folder, or rename the main file to `service.yaml`.

AGENT_UPLOAD_INVALID:
  cause: >-
    The files do not form a valid template, profile or plugin. For example, a profile has no
    `profile: NAME` line, or a plugin lacks a required file. Nothing was registered.
  fix: >-
    Correct the files as the message describes, and repeat the command. Check a template or profile
    with `khutulun tosca validate FILE`, and rebuild a plugin with `khutulun plugin build`.

AGENT_VALUE_WRONG:
  cause: >-
    A function in the template failed with the actual run-time values, or an operation waited too
    long for a value. The instance, output or operation that needs the value cannot use it.
  fix: >-
    Correct the expression or input that the message names, then deploy or run again. If another
    operation sets the value, run that operation first.

AGENT_DATA_UNKNOWN:
  cause: >-
    The service has no directory with this name, or no set-aside data matches the service, directory
    and copy that you named. Set-aside data is deleted after 30 days.
  fix: >-
    List the directories and copies with `khutulun data list SERVICE`. If the data is gone, restore
    a backup. See operate/backup.md in the manual.

AGENT_DATA_MISSING:
  cause: >-
    A data directory is not at its expected path: its disk is not mounted, its files were removed,
    its host was reinstalled, or the template changed its path or source. The agent does not start
    the instances that use the directory, so that they cannot run with empty data.
  fix: >-
    Run `khutulun why SERVICE` for the path, then mount the disk or move the directory back, and the
    instances start automatically. On a reinstalled host, use `khutulun data restore --from` instead
    of copying files into place. If the data is lost, restore a backup, or start without data:
    `khutulun data restore SERVICE DIRECTORY --empty --confirm`. See operate/disks.md in the manual.

AGENT_DATA_SEVERAL:
  cause: >-
    The directory's data has been set aside more than once. As an error, the code means that nothing
    was restored. As a warning, the code means that Khutulun chose the copy that was in use last.
  fix: >-
    Compare the copies with `khutulun data list SERVICE`, and choose one with `khutulun data restore
    SERVICE DIRECTORY --copy COPY`. The warning needs no action if the chosen copy is the right one.

AGENT_DATA_RESTORE:
  cause: >-
    The host or disk with the data is unavailable, the service has no directory that can take the
    data, or the options of `khutulun data restore` conflict. Set-aside data can be restored only on
    the host that stores it.
  fix: >-
    Find the data with `khutulun data list SERVICE`. Start the host, mount the disk, or deploy the
    service, as the message indicates, and repeat the command. See operate/backup.md in the manual.

AGENT_DATA_EXPORT:
  cause: >-
    The host with the data is down, or the export was disturbed, for example because a stopped
    instance was started again. An archive that was partly written is not a usable backup.
  fix: >-
    Delete the incomplete archive. Check the host with `khutulun host list`, and repeat `khutulun
    data export` while nobody changes the service. See operate/backup.md in the manual.

AGENT_DATA_BACKUP:
  cause: >-
    The archive or directory that you gave to `khutulun data restore --from` is missing, empty,
    damaged or has the wrong layout, or the target directory is a mount point. The service's data
    was not replaced.
  fix: >-
    Check that the path exists on the host that receives the data, and test an archive with `tar -tf
    FILE`. Then repeat the command, or use another backup. For a mount point, stop the service and
    copy the files by hand. See operate/backup.md in the manual.

AGENT_BACKUP_UNKNOWN:
  cause: >-
    The service has no matching Backup policy, no replica uses the policy's directory, or the repository has no backup with this name. The
    name `latest` is also refused if several clusters with the same name wrote backups to the
    repository.
  fix: >-
    Check that the repository is mounted, and use one of the names that the message lists. To add a
    policy, see `khutulun type show Backup`. See operate/backup.md in the manual.

AGENT_BACKUP_FAILED:
  cause: >-
    A backup or restore of service data or of the shared state failed. Common causes are a
    repository that is unreachable, locked or full, a failed command in the Backup policy, a damaged
    archive, and an invalid schedule.
  fix: >-
    Fix the cause that the message names, then repeat the command. For a scheduled backup of service
    data, test the fix with `khutulun data backup SERVICE`. If a backup is damaged, restore an
    earlier backup. See operate/backup.md in the manual.

AGENT_DATA_KEPT:
  cause: >-
    Khutulun deletes a kept directory only if it has a record that it created the directory, no other service uses the directory, and no file system is mounted in it.
  fix: >-
    If nothing needs the files, delete them on their host, and repeat the command.

AGENT_DATA_ASIDE:
  cause: >-
    A deleted service with the same name left data, which is set aside for 30 days. This is a
    warning: the new service starts with empty directories.
  fix: >-
    To use the earlier data, run `khutulun data restore SERVICE` after the deploy. Otherwise, no
    action is needed. See operate/backup.md in the manual.

AGENT_DATA_PURGED:
  cause: >-
    `service delete --volumes` also deletes the data that was set aside or kept earlier under the
    service's name, for example after a move or a restore. A dry run lists that data first.
  fix: >-
    To keep that data, use `--purge` instead of `--volumes`. See reference/data.md in the manual.

AGENT_DATA_UNKEPT:
  cause: >-
    The container image declares a volume, but the template mounts no Directory node at that path.
    This is a warning: files that the container writes there are lost at each restart.
  fix: >-
    If the files matter, copy them out of the container, add a Directory node with `inside` set to
    that path, and deploy again. For temporary files, no action is needed. See deploy/containers.md
    in the manual.

AGENT_NOTICE:
  cause: >-
    The instance's plugin reports that the instance does not run exactly as the template specifies,
    for example because the host lacks a feature. This is a warning, and the instance is not
    stopped.
  fix: >-
    Read the notice with `khutulun why SERVICE`. No action is needed if the difference is
    acceptable. Otherwise, change the host or the template.

AGENT_FILTER_NOT_TRUE:
  cause: >-
    A requirement's `node_filter` depends on values that are known only at run time, and the chosen
    target does not match. This is a warning: Khutulun keeps the relationship and does not choose
    another target.
  fix: >-
    No action is needed if the target is acceptable. Otherwise, name another target or change the
    filter, and deploy again.

AGENT_MOVE:
  cause: >-
    A host or disk is unavailable, no other host can take the instance, the data is on a mounted
    local disk, or the copy failed. The instance and its data stay on the old host.
  fix: >-
    Run `khutulun why SERVICE` and fix the reported cause. Unless the message says that the agent
    retries, repeat `khutulun service move SERVICE INSTANCE --to HOST`. See operate/move-data.md in
    the manual.

AGENT_MOVE_LOST:
  cause: >-
    The instance restarted after its data was copied, so the copy is outdated, or the move was
    canceled. The instance stays on its old host with its data.
  fix: >-
    After a restart, no action is needed: the agents copy the new changes automatically. To repeat a
    canceled move, run `khutulun service move SERVICE INSTANCE --to HOST`. See operate/move-data.md
    in the manual.

AGENT_HOST_UNKNOWN:
  cause: >-
    As a warning, the code means that a plan or rehearsal is incomplete, because a host could not
    report its steps or its memory usage. As an error, the code means that a secret names an unknown
    host, or that a host has no schedule for state backups.
  fix: >-
    Check the host's name and status with `khutulun host list`, and the schedules with `khutulun
    cluster backup list`. For a complete plan, start or upgrade the host's agent. Memory
    measurements need `DefaultMemoryAccounting=yes` in systemd.

AGENT_NO_SUCH_HOST:
  cause: >-
    The host name is misspelled, or the host was removed from the cluster. A renamed machine keeps
    the name under which it joined.
  fix: >-
    List the hosts with `khutulun host list`, and repeat the command with a listed name.

AGENT_HOST_ALIVE:
  cause: >-
    You tried to remove a host or mark it as lost, but its agent still sends heartbeats or is the
    agent that handles your command. Nothing was changed.
  fix: >-
    Run `khutulun host drain HOST`, then run `khutulun leave` on that host or stop its agent. Repeat
    the command on another host. See operate/hosts.md in the manual.

AGENT_REBOOT:
  cause: >-
    A drain, patch command, reboot or recovery failed or timed out, or a host's agent does not run
    as root under systemd. After a failed step, the current host stays drained, and the remaining
    hosts are not rebooted.
  fix: >-
    Run `khutulun host reboot --status` to see the failed step. Fix the cause and start the reboot
    again, or end it with `khutulun host reboot --cancel`. See operate/reboot.md in the manual.

AGENT_REBOOT_CONFLICT:
  cause: >-
    A cluster runs only one rolling reboot at a time. The earlier reboot continues in the agents,
    even if its command was interrupted.
  fix: >-
    Follow the reboot with `khutulun host reboot --status`, or end it with `khutulun host reboot
    --cancel`. See operate/reboot.md in the manual.

AGENT_REBOOT_UNKNOWN:
  cause: >-
    You asked to follow or cancel a rolling reboot, but no rolling reboot is in progress.
  fix: >-
    No action is needed. To start a rolling reboot, run `khutulun host reboot --needed`. See
    operate/reboot.md in the manual.

AGENT_PACKED_IMAGE:
  cause: >-
    The template came with images, from `--with-images` or `template pack`. One of them is for
    another architecture than its host, or was taken with inputs that select another image.
  fix: >-
    Take the images again with the inputs of the deploy, and with `--platform` if the hosts have
    another architecture than your machine. See operate/air-gapped.md in the manual.

AGENT_HOST_OLDER:
  cause: >-
    The request needs a feature that the Khutulun version on the named host lacks, so the request
    was refused. This usually happens during an unfinished upgrade.
  fix: >-
    Upgrade the package on that host, or run `khutulun install` there with the new executable.
    Services keep running during the upgrade. Then repeat the command. See operate/upgrade.md in the
    manual.

AGENT_HOST_USED:
  cause: >-
    `khutulun host remove` found instances that are still assigned to the host, often because they
    have data there or fit on no other host. Or the host keeps data for a scale-up or a later
    deploy. The host was not removed.
  fix: >-
    If the host works, run `khutulun host drain HOST --with-data`. If the host is gone and powered
    off, run `khutulun host lost HOST --confirm`, then restore or delete the services that the
    message names. To give up kept data, add `--confirm`. See operate/recover-host.md in the manual.

AGENT_CONFINEMENT:
  cause: >-
    A namespace cannot be confined while one of its services is not ready, if the cluster depends on
    the namespace, or if an agent runs without root or systemd. In a confined namespace, commands
    are refused for an instance that breaks the rules or is being removed.
  fix: >-
    Follow the fix in the message. `khutulun namespace show NAME` lists the services that break the
    rules. See operate/share-cluster.md in the manual.

AGENT_SITE_HELD:
  cause: >-
    Only one service can have a site, and only services of one namespace can share a name. A service
    whose deploy was interrupted keeps its new sites until it is deployed again or deleted. As a
    warning, the code means that the service already lists the site, but no front serves it.
  fix: >-
    Choose another name or path, or remove the site from the other service first. `khutulun service
    show` lists a service's sites.

AGENT_SITE_UNREACHABLE:
  cause: >-
    The service's instances run, but a front has not served one of its sites within a minute. Usually the
    program listens on another port than the site has, or only on 127.0.0.1. The change is not rolled back.
    As a warning, the code can also mean that a front still serves while its host's agent is down.
  fix: >-
    Compare the site's port with the program's log, and deploy again. With a health check, a deploy waits
    for a slow start, and an update that does not listen is rolled back.

AGENT_NO_FRONT:
  cause: >-
    The service has a port with `sites`, but no workload with `serves_sites` runs in the cluster.
    The service runs, and is served as soon as a front starts.
  fix: >-
    Run `khutulun service deploy front library/front`. One front serves all namespaces.

AGENT_CLAIM_HELD:
  cause: >-
    Another instance reserved the same port or path on the host, usually because two deploys ran at
    the same time.
  fix: >-
    Repeat the deploy, and Khutulun chooses a free value. If the template fixes the port or path,
    change that value or place the instance on another host.

AGENT_NAME_INVALID:
  cause: >-
    The name of a service, namespace, secret or package is missing, too long, or has characters that
    are not allowed. In a rehearsal, the name of an added host must also be unused.
  fix: >-
    Choose another name. A name with at most 63 lowercase letters, digits and dashes, and a letter
    or digit at both ends, is valid for all of these objects.

AGENT_NAME_AMBIGUOUS:
  cause: >-
    The short name matches several instances, jobs or types. Nothing was changed.
  fix: >-
    Use the full name that the message suggests: `SERVICE/INSTANCE` for an instance, an instance
    name such as `report-0` for a job, or `PROFILE::TYPE` for a type. `khutulun type show` also
    accepts `--kind`.

AGENT_NOT_SUPPORTED:
  cause: >-
    This kind of instance does not support the action. For example, a directory cannot be restarted
    or run a command. The log of a single job run is available only with systemd, and only while the
    job is on the same host.
  fix: >-
    Choose an instance of a program from `khutulun instance list SERVICE`. For a job, read the whole
    log with `khutulun service logs SERVICE JOB`, or run the `journalctl` command from the message.

AGENT_RECEIVER_UNKNOWN:
  cause: >-
    No alert receiver has this name. The name is misspelled, or the receiver was removed.
  fix: >-
    List the receivers with `khutulun alert list`, or create the receiver with `khutulun alert add`.
    See operate/monitor.md in the manual.

AGENT_RECEIVER_INVALID:
  cause: >-
    The name or a setting of the alert receiver is missing or invalid. The receiver was not saved.
  fix: >-
    Correct the setting that the message names. `khutulun alert add --help` lists the options. See
    operate/monitor.md in the manual.

AGENT_ALERT:
  cause: >-
    The test message did not reach the receiver, because the mail delivery, webhook or command
    failed on the sending host. Real alerts would probably fail in the same way.
  fix: >-
    Fix the reported cause on every host, because any host may send alerts, or replace the receiver
    with `khutulun alert add`. Then run `khutulun alert test NAME`. See operate/monitor.md in the
    manual.

AGENT_INSTALL:
  cause: >-
    A requirement for installing, upgrading or uninstalling the agent is not met. Common causes are
    a host without systemd, a missing agent unit, an unmounted state directory, and running from a
    source checkout. Setting up DNS also needs root, and systemd-resolved or dnsmasq.
  fix: >-
    Follow the fix in the message, and check the host with `khutulun doctor`. For a first
    installation, use `khutulun seed --install` or `khutulun join TOKEN`. Without systemd, run
    `khutulun seed` in the foreground.

AGENT_UNIT_FAILED:
  cause: >-
    The agent's systemd unit is installed, but the agent exits during its start. The message
    includes any last log lines of the agent.
  fix: >-
    Read `journalctl -u khutulun`, fix the reported cause, and run `systemctl restart khutulun`. For
    an agent without root, add `--user` to both commands. See operate/troubleshoot.md in the manual.
