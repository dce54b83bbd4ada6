# The usual cause and the fix of each problem code in core/base/codes/import.ts.

IMPORT_COMPOSE:
  cause: >-
    The Compose project has an error that `docker compose config` also reports, such as an unknown
    key, a value of the wrong type, an undefined volume or a required variable without a value.
  fix: >-
    Correct the line that the message names. To check the project with Compose itself, run
    `docker compose config`.

IMPORT_FILE:
  cause: >-
    The path that `khutulun import` tried to read is missing, is a folder, or is an empty, binary or
    non-UTF-8 file. No template was written.
  fix: >-
    Give the path of a compose file, Procfile, quadlet or systemd unit, and save the file as UTF-8.
    See deploy/import.md in the manual.

IMPORT_FORM:
  cause: >-
    `khutulun import` reads compose files with `services`, Procfiles with `NAME: COMMAND` lines,
    quadlets with a container, and systemd units with `ExecStart=`. The file is none of these, or
    the command mixes different kinds of files.
  fix: >-
    Import each kind of file separately. A TOSCA template needs no import: use `khutulun service
    deploy SERVICE FILE`. Kubernetes manifests are not supported. See deploy/import.md in the
    manual.

IMPORT_LIMIT:
  cause: >-
    The input exceeds a limit on file size, included files, YAML aliases or the expansion of
    variables. No template was written.
  fix: >-
    Check that you named the right file. Split a large project and import the parts separately, or
    replace nested aliases with their values.

IMPORT_MISSPELLED:
  cause: >-
    A service or a volume has an `x-` key that resembles `x-sites` or `x-khutulun`. Other `x-` keys
    are ignored, so the settings under the key have no effect. This is a warning.
  fix: >-
    Correct the spelling. If the key belongs to another tool, no action is needed.

IMPORT_OPTION:
  cause: >-
    `--secret` names a variable that no imported service has, or an option such as `--env` does not
    apply to this kind of file. No template was written. As a warning, the code means that `--ignore` or
    `--input` names a key or variable that the compose project does not have.
  fix: >-
    Check the spelling in `--secret VARIABLE=SECRET`, or leave out the option. See
    deploy/import.md in the manual.

IMPORT_UNSUPPORTED:
  cause: >-
    A compose file has a setting that Khutulun cannot apply, so the service would not behave as the
    file says. Nothing was deployed.
  fix: >-
    Remove or change the setting. To deploy without it, add the `--ignore KEY` option that the error
    prints, or list the key under `ignore` in `services.yaml`. See deploy/compose.md in the manual.

IMPORT_INVALID:
  cause: >-
    `khutulun import` validates the template that it generates, and the template has an error.
    Usually a value in the imported file is outside the range that Khutulun accepts. No template was
    written.
  fix: >-
    Correct the line that the error shows, and import again. If the line is correct, report the
    error together with that line.
