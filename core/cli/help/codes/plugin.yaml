# The usual cause and the fix of each problem code in core/base/codes/plugin.ts.

PLUGIN_ANSWER:
  cause: >-
    The plugin returned an empty response, invalid JSON, or JSON that does not follow the plugin
    contract. The agent discarded the response.
  fix: >-
    Report the message to the plugin's author. As the author, reproduce the call with `khutulun
    plugin test`. See plugins.md in the manual.

PLUGIN_AWAY:
  cause: >-
    This plugin runs as a service, and that service is not running or not answering on this host.
    Instances that need the plugin cannot be changed until the plugin answers.
  fix: >-
    Run `khutulun why SERVICE` and `khutulun service logs SERVICE` for the service that provides the
    plugin. The agent continues when the plugin is available. See plugins.md in the manual.

PLUGIN_CANNOT_CHECK:
  cause: >-
    A command with which a plugin inspects the host has timed out or failed, usually because the host is
    overloaded or a disk is full. The agent leaves the instance as it is, and repeats the check.
  fix: >-
    Wait. If the problem lasts, run the command from the message on that host, and correct its error.

PLUGIN_CASE:
  cause: >-
    `khutulun plugin test` could not read a file of test cases, or the plugin made a request for
    which the test case has no recorded response.
  fix: >-
    Correct the field that the message names, or add the suggested response under `host` in the test
    case. See plugins.md in the manual.

PLUGIN_CONTRACT:
  cause: >-
    The plugin's manifest requires a version of the plugin interface that this Khutulun version does
    not support. The plugin was not loaded.
  fix: >-
    Upgrade Khutulun on all hosts, or use a version of the plugin that was built for an older
    contract. See operate/upgrade.md in the manual.

PLUGIN_CYCLE:
  cause: >-
    A plugin called another plugin that is already part of the same chain of calls. The agent
    stopped the call, and the message shows the chain.
  fix: >-
    Report the message to the author of the calling plugin. If the problem began with a plugin
    update, register the previous version, and deploy again.

PLUGIN_DEADLINE:
  cause: >-
    A call to the plugin exceeded its time limit and was stopped. The host may be overloaded, or the
    plugin may be stuck.
  fix: >-
    Check the host's load with `khutulun host list -o wide`, and the logs of a plugin that runs as a
    service. If the plugin needs more time, raise `limits.deadline` in its `plugin.yaml`, register
    the plugin again, and redeploy. See plugins.md in the manual.

PLUGIN_DEPTH:
  cause: >-
    Too many plugins called one another in a single chain, so the agent stopped the call. The
    message shows the limit and the chain.
  fix: >-
    Report the message to the author of the calling plugin, who needs to shorten the chain of calls.

PLUGIN_DIGEST:
  cause: >-
    The stored code of the plugin does not match its recorded checksum, so the agent refused to load
    the plugin. The file was edited by hand, or the storage is damaged.
  fix: >-
    Register the plugin again from a trusted copy with `khutulun plugin register`. If nobody edited
    the file, check the disks and who can write to shared storage.

PLUGIN_FAILED:
  cause: >-
    The plugin crashed during a call, so the agent got no result from that call. This is usually a
    bug in the plugin.
  fix: >-
    Send the output of `khutulun why SERVICE` to the plugin's author. If the problem began with a
    plugin update, register the previous version, and deploy again.

PLUGIN_HOST_CALL:
  cause: >-
    The plugin called one of the agent's functions incorrectly, so the agent stopped the plugin
    call. This is a bug in the plugin.
  fix: >-
    Report the message to the plugin's author. As the author, check the named function's arguments,
    and reproduce the call with `khutulun plugin test`. See plugins.md in the manual.

PLUGIN_LIMIT:
  cause: >-
    The plugin used too much memory or stack, made too many requests, or returned too much data in
    one call. The agent stopped the call.
  fix: >-
    For a memory limit, raise `limits.memory` in the plugin's `plugin.yaml`, register the plugin
    again, and redeploy. For other limits, report the message to the plugin's author. See plugins.md
    in the manual.

PLUGIN_MANIFEST:
  cause: >-
    The plugin's `plugin.yaml` has a missing, unknown or invalid field, or names a service that
    cannot provide the plugin. The plugin was not registered or loaded.
  fix: >-
    Correct the field or service that the message names. Then run `khutulun plugin build` if the
    plugin has WebAssembly code, and register the plugin again. See plugins.md in the manual.

PLUGIN_MODULE:
  cause: >-
    The plugin's folder lacks `plugin.yaml` or `plugin.wasm`, or the WebAssembly module is invalid,
    too large, or uses unsupported features.
  fix: >-
    Run `khutulun plugin build` in the plugin's folder, and follow any build advice in the message.
    Then test or register the plugin again. See plugins.md in the manual.

PLUGIN_OBSERVE_AFTER_CHANGE:
  cause: >-
    The plugin inspected the host after it had added a step. Steps run only after the plugin
    returns, so the result would be outdated, and the agent stopped the call.
  fix: >-
    Report the message to the plugin's author. The plugin must make all observations before it adds
    steps, or request another round with `again`. See plugins.md in the manual.

PLUGIN_PANIC:
  cause: >-
    The plugin aborted the call with its own error message. The cause can be in the template, on the
    host, or in the plugin.
  fix: >-
    Read the plugin's message with `khutulun why SERVICE`, and fix the cause that it describes. If
    the message indicates a bug, report it to the plugin's author.

PLUGIN_PERMISSION:
  cause: >-
    The plugin tried to use a command, path or other resource that its manifest does not permit. For
    a plugin that runs as a service, the code can also mean that other users can write to its socket
    directory.
  fix: >-
    If the access is legitimate, add the permission to `plugin.yaml`, register the plugin again, and
    redeploy. For a socket directory, set the Directory's `mode` to `"0700"`. See plugins.md in the
    manual.

PLUGIN_REFUSED:
  cause: >-
    The plugin rejected one instance, because its properties are invalid together or its host lacks
    a required feature. The message gives the plugin's reason.
  fix: >-
    Correct the template or prepare the host as the message describes, and deploy again. `khutulun
    type show TYPE` explains the properties of the node's type.

PLUGIN_UNKNOWN:
  cause: >-
    A template or another plugin refers to a plugin that is not registered under this name.
  fix: >-
    Check the name with `khutulun plugin list`, and add the plugin with `khutulun plugin register`.

PLUGIN_WORKER:
  cause: >-
    The plugin call was interrupted because the agent was shutting down, or because the thread that
    ran the plugin was stopped, for example after another plugin's timeout.
  fix: >-
    Repeat the command if a command failed. If the problem keeps occurring, look in `journalctl -u
    khutulun` for another plugin that fails, and check the host's free memory.
