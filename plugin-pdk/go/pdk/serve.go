package pdk

import "fmt"

// newestContract is the newest contract version that this kit supports.
const newestContract = 2

// Serve handles the current plugin call.
func Serve[Seen any](plugin Plugin[Seen]) int32 {
	defer reportPanic()
	request := decode[Request](read(inputLength(), inputLoadU64, inputLoadU8))
	if request.Contract > newestContract {
		panic(fmt.Sprintf("the kit supports contracts up to %d, but the manifest has %d", newestContract, request.Contract))
	}
	output := encode(Response{Items: answer(plugin, request)})
	outputSet(store(output), uint64(len(output)))
	return 0
}

func answer[Seen any](plugin Plugin[Seen], request Request) []Answer {
	host := Host{request.Host}
	answers := []Answer{}
	switch request.Verb {
	case "reconcile", "observe", "remove":
		seen := lookAll(plugin, host, request.Items)
		for i, item := range request.Items {
			answer := Answer{Phase: "absent"}
			if request.Verb != "remove" {
				answer = plugin.Tell(item, seen[i])
			}
			answer.ID = item.ID
			if answer.Owned == nil {
				answer.Owned = []string{}
			}
			answers = append(answers, answer)
			plan := Plan{item.ID, &[]string{}}
			switch request.Verb {
			case "reconcile":
				plugin.Make(item, seen[i], plan)
			case "remove":
				plugin.Remove(item, seen[i], plan)
			}
		}
	default:
		for _, item := range request.Items {
			if it, ok := plugin.(interface{ Other(Request, Item) Answer }); ok {
				answer := it.Other(request, item)
				answer.ID = item.ID
				answers = append(answers, answer)
			}
		}
	}
	return answers
}

func lookAll[Seen any](plugin Plugin[Seen], host Host, items []Item) []Seen {
	if all, ok := plugin.(interface{ LookAll(Host, []Item) []Seen }); ok {
		return all.LookAll(host, items)
	}
	seen := []Seen{}
	for _, item := range items {
		seen = append(seen, plugin.Look(host, item))
	}
	return seen
}
