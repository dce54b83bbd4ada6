# Run these test cases with: khutulun plugin test
items: [{ id: box-0, properties: { mode: "750" } }]
calls:
  - name: creates a missing directory
    verb: reconcile
    # The host's responses to the plugin. If you omit this, --record fills it in from this machine.
    host: { "stat -c %a -- {data}/{name}": { exit: 1, stderr: No such file or directory } }
    answers: { box-0: { phase: pending } }
    steps: ["mkdir -p -m 750 -- {data}/{name}"]
  - name: leaves a correct directory unchanged
    verb: reconcile
    host: { "stat -c %a -- {data}/{name}": { stdout: "750\n" } }
    answers: { box-0: { phase: ready, owned: ["directory:{data}/{name}"] } }
    steps: []
  - name: corrects a wrong mode
    verb: reconcile
    host: { "stat -c %a -- {data}/{name}": { stdout: "700\n" } }
    steps: ["chmod 750 -- {data}/{name}"]
  - name: removes the directory
    verb: remove
    host: { "stat -c %a -- {data}/{name}": { stdout: "750\n" } }
    steps: ["rm -rf -- {data}/{name}"]
