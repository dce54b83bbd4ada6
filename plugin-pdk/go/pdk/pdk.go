// Package pdk is the kit for Khutulun plugins in Go. A plugin observes a host, reports the status of items, and plans
// steps.
package pdk

import (
	"encoding/json"
	"slices"
)

// Plugin handles one item at a time. All items are observed first, because observing is forbidden after the first step.
//
// A plugin may have two optional methods: LookAll(Host, []Item) []Seen replaces Look, and Other(Request, Item) Answer
// handles the verbs describe, place, interact and logs.
type Plugin[Seen any] interface {
	// Look returns the item's observed state.
	Look(host Host, item Item) Seen
	// Tell returns the item's status: Ready, Pending or another phase.
	Tell(item Item, seen Seen) Answer
	// Make appends the steps that bring the item to its desired state, if any.
	Make(item Item, seen Seen, plan Plan)
	// Remove appends the steps that remove the item. The item's properties may be missing.
	Remove(item Item, seen Seen, plan Plan)
}

// Answer is the plugin's response for one item.
type Answer = ItemResponse

// Ready reports that the item is in its desired state and owns these resources, such as "file:/…" or "unit:…".
func Ready(owned ...string) Answer { return Answer{Phase: "ready", Owned: owned} }

// Pending reports why the item is not in its desired state yet.
func Pending(why string) Answer { return Answer{Phase: "pending", Why: why} }

// Refuse aborts the call because the item's template is invalid. For a bug in the plugin, panic instead.
func Refuse(item Item, why string) { ask[Object](hostPanic, PanicInput{Message: item.ID + ": " + why}) }

// Text returns a string property, or otherwise if the property is not set.
func (item Item) Text(name, otherwise string) string {
	if text, ok := item.Properties[name].(string); ok {
		return text
	}
	return otherwise
}

// Properties decodes the item's properties into a struct. The values argument supplies the defaults.
func Properties[Values any](item Item, values Values) Values {
	text, _ := json.Marshal(item.Properties)
	if err := json.Unmarshal(text, &values); err != nil {
		Refuse(item, err.Error())
	}
	return values
}

// Host gives read-only access to the machine.
type Host struct{ HostFacts }

// Exec runs a command that the manifest lists under "observe".
func (host Host) Exec(argv ...string) ExecOutput { return host.Run(ExecInput{Argv: argv}) }

// Run is like Exec, but accepts environment variables, standard input and a timeout.
func (Host) Run(input ExecInput) ExecOutput { return ask[ExecOutput](hostExec, input) }

// OK reports whether a command exited with code 0.
func (ran ExecOutput) OK() bool { return ran.Exit != nil && *ran.Exit == 0 }

// ReadFile returns whether a file exists, and its text.
func (Host) ReadFile(path string) ReadFileOutput {
	return ask[ReadFileOutput](hostReadFile, ReadFileInput{Path: path})
}

// ListDir returns the entries of a directory.
func (Host) ListDir(path string) ListDirOutput {
	return ask[ListDirOutput](hostListDir, ListDirInput{Path: path})
}

// Lookup returns the instances that match a query.
func (Host) Lookup(input LookupInput) []SeenInstance {
	return ask[LookupOutput](hostLookup, input).Instances
}

// HTTP sends an HTTP request.
func (Host) HTTP(input HttpInput) HttpOutput { return ask[HttpOutput](hostHttp, input) }

// Call calls another plugin, which may observe the host but not change it.
func (Host) Call(input CallPluginInput) Response { return ask[Response](hostCallPlugin, input) }

// Log writes to the agent's log; level is "debug", "info", "warning" or "error".
func Log(level, message string) { ask[Object](hostLog, LogInput{Level: level, Message: message}) }

// Plan collects the steps of one item, which run in the order added.
type Plan struct {
	item string
	keys *[]string
}

// Exec appends a command that the manifest lists under "change". owns is the resource that it creates, or an empty
// string.
func (plan Plan) Exec(why, owns string, argv ...string) {
	plan.Step(StepHeader{Why: why, Owns: []string{owns}}, ExecInput{Argv: argv})
}

// Write appends a step that writes a file with an octal mode such as "0644".
func (plan Plan) Write(why, path, mode, text string) {
	plan.Step(StepHeader{Why: why, Owns: []string{"file:" + path}}, WriteFileInput{Path: path, Mode: mode, Text: &text})
}

// Remove appends a step that removes a file or a directory tree.
func (plan Plan) Remove(why, path string) {
	plan.Step(StepHeader{Why: why}, RemoveFileInput{Path: path, Recursive: true})
}

// Effect is an ExecInput, WriteFileInput, RemoveFileInput, SpawnInput or EndInput.
type Effect interface{ appendAs(step StepHeader) }

func (input ExecInput) appendAs(step StepHeader) { input.Step = &step; ask[Object](hostExec, input) }
func (input WriteFileInput) appendAs(step StepHeader) {
	input.Step = step
	ask[Object](hostWriteFile, input)
}
func (input RemoveFileInput) appendAs(step StepHeader) {
	input.Step = step
	ask[Object](hostRemoveFile, input)
}
func (input SpawnInput) appendAs(step StepHeader) { input.Step = step; ask[Object](hostSpawn, input) }
func (input EndInput) appendAs(step StepHeader)   { input.Step = step; ask[Object](hostEnd, input) }

// Step appends an effect with a custom step header.
func (plan Plan) Step(step StepHeader, effect Effect) {
	before := *plan.keys
	step.Item = plan.item
	step.Owns = slices.DeleteFunc(step.Owns, func(each string) bool { return each == "" })
	if step.Key == "" {
		step.Key = plan.item + ": " + step.Why
	}
	for slices.Contains(before, step.Key) {
		step.Key += " again"
	}
	if len(before) > 0 {
		step.Needs = append(step.Needs, before[len(before)-1])
	}
	*plan.keys = append(before, step.Key)
	effect.appendAs(step)
}

// Call calls another plugin, which appends its own steps.
func (plan Plan) Call(input CallPluginInput) Response { return ask[Response](hostCallPlugin, input) }
