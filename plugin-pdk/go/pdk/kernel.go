package pdk

import (
	"encoding/binary"
	"fmt"
	"path"
	"runtime"
	"strings"
)

func read(size uint64, word func(uint64) uint64, one func(uint64) uint32) []byte {
	bytes := make([]byte, 0, size+8)
	for uint64(len(bytes))+8 <= size {
		bytes = binary.LittleEndian.AppendUint64(bytes, word(uint64(len(bytes))))
	}
	for uint64(len(bytes)) < size {
		bytes = append(bytes, byte(one(uint64(len(bytes)))))
	}
	return bytes
}

func store(bytes []byte) uint64 {
	block := alloc(uint64(len(bytes)))
	at := 0
	for ; at+8 <= len(bytes); at += 8 {
		storeU64(block+uint64(at), binary.LittleEndian.Uint64(bytes[at:]))
	}
	for ; at < len(bytes); at++ {
		storeU8(block+uint64(at), uint32(bytes[at]))
	}
	return block
}

// ask calls a host function with JSON input and parses its JSON output.
func ask[Output any](function func(uint64) uint64, input any) Output {
	block := function(store(encode(input)))
	return decode[Output](read(length(block), func(at uint64) uint64 { return loadU64(block + at) },
		func(at uint64) uint32 { return loadU8(block + at) }))
}

// reportPanic sends a panic's message and location to the agent. WebAssembly itself would report only "unreachable".
func reportPanic() {
	why := recover()
	if why == nil {
		return
	}
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for {
		frame, more := frames.Next()
		if !strings.HasPrefix(frame.Function, "runtime.") && !strings.Contains(frame.Function, "/pdk.") {
			ask[Object](hostPanic, PanicInput{Message: fmt.Sprintf("%v (%s:%d)", why, path.Base(frame.File), frame.Line)})
		}
		if !more {
			ask[Object](hostPanic, PanicInput{Message: fmt.Sprint(why)})
		}
	}
}
