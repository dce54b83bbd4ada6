# Run these test cases with: khutulun plugin test
items: [{ id: box-0, properties: { mode: "750" } }]
calls:
  - name: nothing is there
    verb: reconcile
    # The host's responses to the plugin. If you omit this, --record fills it in from this machine.
    host: { "stat -c %a -- {data}/{name}": { exit: 1, stderr: No such file or directory } }
    answers: { box-0: { phase: pending } }
    steps: ["mkdir -p -m 750 -- {data}/{name}"]
  - name: it is as wanted
    verb: reconcile
    host: { "stat -c %a -- {data}/{name}": { stdout: "750\n" } }
    answers: { box-0: { phase: ready, owned: ["directory:{data}/{name}"] } }
    steps: []
  - name: its mode is another
    verb: reconcile
    host: { "stat -c %a -- {data}/{name}": { stdout: "700\n" } }
    steps: ["chmod 750 -- {data}/{name}"]
  - name: it is removed
    verb: remove
    host: { "stat -c %a -- {data}/{name}": { stdout: "750\n" } }
    steps: ["rm -rf -- {data}/{name}"]
