#!/usr/bin/env python3
"""A service whose names, paths and values have every special character.

  service.py write FOLDER   writes the template and its files to FOLDER/template, and the secret to FOLDER/secret
  service.py check FOLDER   compares each program's report with the values in the template
  service.py name NODE      prints the name of a node
"""
import json
import os
import shutil
import string
import sys

expansions = "%% %i $$ ${HOME} $HOME \\x2e \\n [a-z]"
line = f" {string.punctuation} {expansions} é漢🦊\t\\"
value = f"{line}\n#\r\x01\x7f\n "
words = [value, "", ";", "\\;", "$HOME", "'", "-", "a\u00a0"]
odd = " \"'\\*?[a]%i${b}$$#;=@é"
places = {
    # systemd 257 cannot mount a path with a quote or a control character into a sandbox.
    "sandboxed": "s" + odd.replace('"', "").replace("'", "") + ": ",
    "host": f"h{odd}:\x7f ",
    # A colon ends the source of a container's volume.
    "container": f"c{odd}\\",
}
nodes = {
    "process": "api.v2",
    "odd-process": f"p/\n{odd}",
    "job": "job.v2",
    "odd-job": f"j\n{odd}",
    "container": "box.v2",
    "odd-container": f"c\n{odd}",
    "container-job": "box-job.v2",
}


def text(plain):
    """TOSCA takes a leading "$" for a function."""
    return f"${plain}" if plain.startswith("$") else plain


def kind(node):
    return "container" if "container" in node else "host" if "odd" in node else "sandboxed"


def place(folder, node):
    return f"{folder}/{places[kind(node)]}"


def node_template(folder, node):
    is_container = "container" in node
    inside = "/out" if is_container else place(folder, node)
    program = ["sh", "/report"] if is_container else [{"$get_artifact": ["SELF", "report"]}]
    properties = {
        "command": [*program, f"{inside}/{node}", *map(text, words)],
        "environment": {"VALUE": value, "LINE": line},
        "environment_files": ["variables"],
        "secret_values": {"PASSWORD": "odd"},
        "secrets": {"KEY": "odd"},
        "working_directory": inside,
    }
    directory = {"node": f"{kind(node)}.data"}
    variables = "box.env" if is_container else "[a]*%i.env"
    artifacts = {"variables": {"type": "File", "file": variables}, "report": {"type": "File", "file": "report"}}
    if "job" in node:
        properties["schedule"] = "2099-01-01 00:00"
    if kind(node) == "host":
        properties["sandbox"] = False
    if is_container:
        properties.update(image="localhost/web:one", pull="never", files={"/report": "report"})
        directory["relationship"] = {"properties": {"inside": inside}}
    return {
        "type": "Container" if is_container else "Process",
        "properties": properties,
        "artifacts": artifacts,
        "requirements": [{"directory": directory}],
    }


def write(folder):
    templates = {name: node_template(folder, node) for node, name in nodes.items()}
    for name, path in places.items():
        templates[f"{name}.data"] = {"type": "Directory", "properties": {"path": f"{folder}/{path}", "single_copy": True}}
    # The check passes only with the program's variables, and with its /tmp.
    check = ["sh", "-c", 'test -n "$VALUE" && test -n "$PASSWORD" && test -f /tmp/process']
    health = {"type": "HealthCheck", "targets": [nodes["process"]], "properties": {"command": check}}
    template = {
        "tosca_definitions_version": "tosca_2_0",
        "imports": [{"profile": "org.khutulun:1.1"}],
        "service_template": {"node_templates": templates, "policies": [{"health": health}]},
    }
    os.makedirs(f"{folder}/template")
    shutil.copy(f"{os.path.dirname(os.path.realpath(__file__))}/report", f"{folder}/template")
    files = {"secret": line, "template/service.yaml": json.dumps(template, indent=2, ensure_ascii=False).replace("\x7f", "\\u007f")}
    files.update({f"template/{name}": "FROM_FILE=loaded\n" for name in ["box.env", "[a]*%i.env"]})
    for name, content in files.items():
        with open(f"{folder}/{name}", "w", encoding="utf-8") as file:
            file.write(content)


def check(folder):
    for node in nodes:
        directory = "/out" if "container" in node else place(folder, node)
        wanted = [*words, value, line, line, "loaded", line, directory, ""]
        try:
            with open(f"{place(folder, node)}/{node}", encoding="utf-8", newline="") as file:
                found = file.read().split("\0")
        except FileNotFoundError:
            found = []
        if found != wanted:
            print(node, "differs:", [pair for pair in zip(found, wanted, strict=False) if pair[0] != pair[1]] if found else "no report")


verb, argument = sys.argv[1:]
{"write": write, "check": check, "name": lambda node: print(nodes[node])}[verb](argument)
