// QuickJS as a plugin: evaluates the scripts that `khutulun plugin build` embeds, then runs their `call` function.
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include "quickjs.h"

#define FROM(module, name) __attribute__((import_module(module), import_name(name)))
#define KERNEL(name) FROM("extism:host/env", name)
#define HOST(name) FROM("extism:host/user", name)
KERNEL("input_length") uint64_t k_input_length(void);
KERNEL("input_load_u8") uint32_t k_input_byte(uint64_t at);
KERNEL("output_set") void k_output_set(uint64_t block, uint64_t length);
KERNEL("alloc") uint64_t k_alloc(uint64_t length);
KERNEL("length") uint64_t k_length(uint64_t block);
KERNEL("load_u8") uint32_t k_load(uint64_t at);
KERNEL("store_u8") void k_store(uint64_t at, uint32_t value);

// The contract's host functions, which all take and return JSON.
#define EACH(do) do(exec) do(read_file) do(list_dir) do(write_file) do(remove_file) do(spawn) do(end) do(call_plugin) do(lookup) do(http) do(log) do(panic)
#define DECLARE(name) HOST(#name) uint64_t host_##name(uint64_t input);
EACH(DECLARE)

// The kit's source followed by the plugin's source. Each ends with a NUL, and an empty string ends the list. An extra
// data segment fills this buffer, so authors need no compiler. The size must equal `programBytesMax` in
// core/platform/extism/fill_engine.ts.
char program[262144];
static const char *const names[] = {"pdk/kit.js", "plugin.js"};

// Memory is never freed, because each call runs in a new instance.
static uint64_t store(const char *text, uint64_t length) {
  uint64_t block = k_alloc(length);
  for (uint64_t i = 0; i < length; i++) k_store(block + i, (uint8_t)text[i]);
  return block;
}

static JSValue ask(JSContext *js, JSValueConst self, int count, JSValueConst *arguments, int which) {
  (void)self, (void)count;
  size_t length;
  const char *input = JS_ToCStringLen(js, &length, arguments[0]);
  if (!input) return JS_EXCEPTION;
#define ADDRESS(name) host_##name,
  static uint64_t (*const functions[])(uint64_t) = {EACH(ADDRESS)};
  uint64_t block = functions[which](store(input, length));
  uint64_t size = k_length(block);
  char *text = malloc(size + 1);
  for (uint64_t i = 0; i < size; i++) text[i] = k_load(block + i);
  text[size] = 0;
  return JS_ParseJSON(js, text, size, "answer");
}

// Reports the pending exception and its stack trace to the agent. Never returns.
static int32_t fail(JSContext *js) {
  JSValue error = JS_GetException(js), message = JS_NewObject(js);
  const char *what = JS_ToCString(js, error), *where = "";
  JSValue stack = JS_GetPropertyStr(js, error, "stack");
  if (JS_IsString(stack)) where = JS_ToCString(js, stack);
  if (!what) what = "it threw a value that is no text";
  char *text = malloc(strlen(what) + strlen(where) + 2);
  strcpy(text, what), strcat(text, " "), strcat(text, where);
  JS_SetPropertyStr(js, message, "message", JS_NewString(js, text));
  size_t length;
  const char *json = JS_ToCStringLen(js, &length, JS_JSONStringify(js, message, JS_UNDEFINED, JS_UNDEFINED));
  host_panic(store(json, length));
  __builtin_trap();
}

__attribute__((export_name("call"))) int32_t call(void) {
  JSContext *js = JS_NewContext(JS_NewRuntime());
  JSValue global = JS_GetGlobalObject(js), host = JS_NewObject(js);
  int which = 0;
#define ADD(name) JS_SetPropertyStr(js, host, #name, JS_NewCFunctionMagic(js, (JSCFunctionMagic *)ask, #name, 1, JS_CFUNC_generic_magic, which++));
  EACH(ADD)
  JS_SetPropertyStr(js, global, "host", host);
  int at = 0;
  for (const char *text = program; *text && at < 2; text += strlen(text) + 1)
    if (JS_IsException(JS_Eval(js, text, strlen(text), names[at++], JS_EVAL_TYPE_GLOBAL))) return fail(js);
  uint64_t length = k_input_length();
  char *input = malloc(length + 1);
  for (uint64_t i = 0; i < length; i++) input[i] = k_input_byte(i);
  input[length] = 0;
  JSValue request = JS_ParseJSON(js, input, length, "request");
  JSValue answer = JS_Call(js, JS_GetPropertyStr(js, global, "call"), JS_UNDEFINED, 1, &request);
  if (JS_IsException(answer)) return fail(js);
  size_t size;
  const char *text = JS_ToCStringLen(js, &size, JS_JSONStringify(js, answer, JS_UNDEFINED, JS_UNDEFINED));
  if (!text) return fail(js);
  k_output_set(store(text, size), size);
  return 0;
}
