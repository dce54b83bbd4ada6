// An example plugin that creates directories with a given mode.
package main

import (
	"strings"

	"example.org/plugin/pdk"
)

type folder struct{}

type seen struct{ path, mode string }

func (folder) Look(host pdk.Host, item pdk.Item) seen {
	path := host.Paths.Data + "/" + item.Name
	return seen{path, strings.TrimSpace(host.Exec("stat", "-c", "%a", "--", path).Stdout)}
}

func (folder) Tell(_ pdk.Item, s seen) pdk.Answer {
	if s.mode == "" {
		return pdk.Pending("It is not there")
	}
	return pdk.Ready("directory:" + s.path)
}

func (folder) Make(item pdk.Item, s seen, plan pdk.Plan) {
	if wanted := item.Text("mode", "755"); s.mode == "" {
		plan.Exec("make "+s.path, "directory:"+s.path, "mkdir", "-p", "-m", wanted, "--", s.path)
	} else if s.mode != wanted {
		plan.Exec("set the mode of "+s.path, "", "chmod", wanted, "--", s.path)
	}
}

func (folder) Remove(_ pdk.Item, s seen, plan pdk.Plan) {
	if s.mode != "" {
		plan.Exec("remove "+s.path, "", "rm", "-rf", "--", s.path)
	}
}

//go:wasmexport call
func call() int32 { return pdk.Serve(folder{}) }

func main() {}
