package pdk

import (
	"encoding/json"
	"reflect"
	"strings"
)

// Messages are converted through plain maps and slices. Package json analyzes each struct type on first use, which
// would happen in every plugin call and cost a fifth of its time.

func decode[Message any](text []byte) (message Message) {
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		panic(err)
	}
	fill(reflect.ValueOf(&message).Elem(), value)
	return message
}

func fill(to reflect.Value, value any) {
	if value == nil {
		return
	}
	switch from := reflect.ValueOf(value); to.Kind() {
	case reflect.Pointer:
		to.Set(reflect.New(to.Type().Elem()))
		fill(to.Elem(), value)
	case reflect.Struct:
		for i := range to.NumField() {
			key, _, _ := strings.Cut(to.Type().Field(i).Tag.Get("json"), ",")
			fill(to.Field(i), value.(Object)[key])
		}
	case reflect.Slice:
		to.Set(reflect.MakeSlice(to.Type(), from.Len(), from.Len()))
		for i, each := range value.([]any) {
			fill(to.Index(i), each)
		}
	case reflect.Map:
		to.Set(reflect.MakeMap(to.Type()))
		for key, each := range value.(Object) {
			filled := reflect.New(to.Type().Elem()).Elem()
			fill(filled, each)
			to.SetMapIndex(reflect.ValueOf(key), filled)
		}
	default:
		to.Set(from.Convert(to.Type()))
	}
}

func encode(message any) []byte {
	text, err := json.Marshal(plain(reflect.ValueOf(message)))
	if err != nil {
		panic(err)
	}
	return text
}

// plain converts the structs in a message to maps. Other values are left for package json to encode.
func plain(from reflect.Value) any {
	switch from = reflect.Indirect(from); from.Kind() {
	case reflect.Struct:
		object := Object{}
		for i := range from.NumField() {
			key, isOptional := strings.CutSuffix(from.Type().Field(i).Tag.Get("json"), ",omitzero")
			if !isOptional || !from.Field(i).IsZero() {
				object[key] = plain(from.Field(i))
			}
		}
		return object
	case reflect.Slice:
		list := make([]any, from.Len())
		for i := range list {
			list[i] = plain(from.Index(i))
		}
		return list
	}
	return from.Interface()
}
