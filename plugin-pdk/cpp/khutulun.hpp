// A minimal plugin kit for C++17 without exceptions: the Extism kernel, the host functions, and basic JSON support.
#pragma once
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#define KHUTULUN_FROM(module, name) extern "C" __attribute__((import_module("extism:host/" module), import_name(name)))
KHUTULUN_FROM("env", "input_length") uint64_t k_input_length();
KHUTULUN_FROM("env", "input_load_u8") uint32_t k_input_byte(uint64_t at);
KHUTULUN_FROM("env", "output_set") void k_output_set(uint64_t block, uint64_t length);
KHUTULUN_FROM("env", "alloc") uint64_t k_alloc(uint64_t length);
KHUTULUN_FROM("env", "length") uint64_t k_length(uint64_t block);
KHUTULUN_FROM("env", "load_u8") uint32_t k_load(uint64_t at);
KHUTULUN_FROM("env", "store_u8") void k_store(uint64_t at, uint32_t value);
KHUTULUN_FROM("user", "exec") uint64_t k_exec(uint64_t input);
KHUTULUN_FROM("user", "panic") uint64_t k_panic(uint64_t input);

namespace khutulun {

using Texts = std::vector<std::string>;

// A JSON value from the agent. A missing key gives null.
class Json {
 public:
  static Json parse(std::string_view text) { return read(text); }

  const Json &operator[](std::string_view key) const {
    static const Json null;
    for (size_t i = 0; i < keys.size(); i++) if (keys[i] == key) return values[i];
    return null;
  }
  // Returns a string's value, or the source text of a number or boolean.
  std::string text(const std::string &otherwise = "") const { return is_scalar ? scalar : otherwise; }
  const std::vector<Json> &list() const { return values; }

 private:
  bool is_scalar = false;
  std::string scalar;
  Texts keys;
  std::vector<Json> values;

  static char peek(std::string_view &rest) {
    rest.remove_prefix(rest.find_first_not_of(" \n\r\t,:"));
    return rest[0];
  }
  static Json read(std::string_view &rest) {
    Json value;
    char first = peek(rest);
    if (first == '{' || first == '[') {
      for (rest.remove_prefix(1); peek(rest) != '}' && rest[0] != ']';) {
        if (first == '{') value.keys.push_back(read_text(rest));
        value.values.push_back(read(rest));
      }
      rest.remove_prefix(1);
      return value;
    }
    value.scalar = first == '"' ? read_text(rest) : std::string(rest.substr(0, rest.find_first_of(",]} \n")));
    if (first != '"') rest.remove_prefix(value.scalar.size());
    value.is_scalar = first != 'n';
    return value;
  }
  // The agent uses Unicode escapes only for control characters, so other characters need no decoding.
  static std::string read_text(std::string_view &rest) {
    std::string text;
    size_t at = 1;
    for (; rest[at] != '"'; at++) {
      if (rest[at] != '\\') { text += rest[at]; continue; }
      size_t which = std::string_view("ntrbf").find(rest[++at]);
      if (rest[at] != 'u') { text += which < 5 ? "\n\t\r\b\f"[which] : rest[at]; continue; }
      unsigned long code = strtoul(std::string(rest.substr(at + 1, 4)).c_str(), nullptr, 16);
      text += code < 0x80 ? std::string(1, char(code)) : "\xef\xbf\xbd";
      at += 4;
    }
    rest.remove_prefix(at + 1);
    return text;
  }
};

inline std::string quoted(const std::string &text) {
  std::string json = "\"";
  for (unsigned char each : text) {
    if (each >= 0x20 && each != '"' && each != '\\') json += char(each);
    else json += {'\\', 'u', '0', '0', "0123456789abcdef"[each >> 4], "0123456789abcdef"[each & 15]};
  }
  return json + '"';
}

inline std::string listed(const Texts &texts) {
  std::string json;
  for (const std::string &each : texts) json += (json.empty() ? "" : ",") + quoted(each);
  return "[" + json + "]";
}

inline uint64_t store(const std::string &text) {
  uint64_t block = k_alloc(text.size());
  for (size_t i = 0; i < text.size(); i++) k_store(block + i, uint8_t(text[i]));
  return block;
}

// Calls a host function with JSON input, and parses its JSON output.
inline Json ask(uint64_t (*function)(uint64_t), const std::string &input) {
  uint64_t block = function(store(input));
  std::string text(k_length(block), 0);
  for (size_t i = 0; i < text.size(); i++) text[i] = char(k_load(block + i));
  return Json::parse(text);
}

// Aborts the plugin call with a message for the user.
[[noreturn]] inline void stop(const std::string &why) {
  ask(k_panic, "{\"message\":" + quoted(why) + "}");
  __builtin_trap();
}

struct Item {
  const Json &json;
  std::string id() const { return json["id"].text(); }
  std::string name() const { return json["name"].text(); }
  const Json &property(std::string_view name) const { return json["properties"][name]; }
};

// Read-only access to the host. Only `look` receives it.
struct Host {
  const Json &json;
  std::string data() const { return json["paths"]["data"].text(); }
  // Runs an observing command. The result has the keys "exit", "stdout" and "stderr".
  Json exec(const Texts &argv) const { return ask(k_exec, "{\"argv\":" + listed(argv) + "}"); }
};

// Collects the steps of one item, which run in the order added. Only `make` and `remove` receive it.
struct Plan {
  std::string item;
  Texts before;
  // Appends a command. `owns` lists the resources that the command creates.
  void exec(const std::string &why, const Texts &owns, const Texts &argv) {
    std::string key = (before.empty() ? item : before[0]) + ": " + why;
    ask(k_exec, "{\"argv\":" + listed(argv) + ",\"step\":{\"key\":" + quoted(key) + ",\"item\":" + quoted(item) +
      ",\"why\":" + quoted(why) + ",\"owns\":" + listed(owns) + ",\"needs\":" + listed(before) + "}}");
    before = {key};
  }
};

struct Answer { std::string phase, why; Texts owned; };
inline Answer ready(const Texts &owned) { return {"ready", "", owned}; }
inline Answer pending(const std::string &why) { return {"pending", why, {}}; }

// Handles the current call with the plugin's four functions: look, tell, make and remove.
template <class Plugin> int32_t serve() {
  std::string input(k_input_length(), 0), answers;
  for (size_t i = 0; i < input.size(); i++) input[i] = char(k_input_byte(i));
  Json request = Json::parse(input);
  if (atoi(request["contract"].text().c_str()) > 2) stop("this kit supports only contract versions up to 2");
  std::string verb = request["verb"].text();
  const std::vector<Json> &items = request["items"].list();
  std::vector<typename Plugin::Seen> seen;
  if (verb == "reconcile" || verb == "observe" || verb == "remove") {
    for (const Json &each : items) seen.push_back(Plugin::look(Host{request["host"]}, Item{each}));
  }
  for (size_t i = 0; i < seen.size(); i++) {
    Item item{items[i]};
    Plan plan{item.id(), {}};
    Answer told = verb == "remove" ? Answer{"absent", "", {}} : Plugin::tell(item, seen[i]);
    if (verb == "reconcile") Plugin::make(item, seen[i], plan);
    if (verb == "remove") Plugin::remove(item, seen[i], plan);
    answers += std::string(i ? "," : "") + "{\"id\":" + quoted(item.id()) + ",\"phase\":" + quoted(told.phase) +
      (told.why.empty() ? "" : ",\"why\":" + quoted(told.why)) + ",\"owned\":" + listed(told.owned) + "}";
  }
  std::string output = "{\"items\":[" + answers + "]}";
  k_output_set(store(output), output.size());
  return 0;
}

}  // namespace khutulun
