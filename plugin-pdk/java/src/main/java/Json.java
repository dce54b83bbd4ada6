import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A minimal JSON codec for maps, lists, strings and null. Numbers and booleans are read as their source text. */
class Json {
  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  static Object parse(String text) {
    return new Json(text).read();
  }

  /** Returns the nested value under these keys, or null if it is missing. */
  static Object at(Object value, String... keys) {
    for (String key : keys) value = value instanceof Map ? ((Map<?, ?>) value).get(key) : null;
    return value;
  }

  static StringBuilder write(Object value, StringBuilder json) {
    String comma = "";
    if (value instanceof Map) {
      json.append('{');
      for (Map.Entry<?, ?> each : ((Map<?, ?>) value).entrySet()) {
        write(each.getValue(), write(each.getKey(), json.append(comma)).append(':'));
        comma = ",";
      }
      return json.append('}');
    }
    if (value instanceof List) {
      json.append('[');
      for (Object each : (List<?>) value) {
        write(each, json.append(comma));
        comma = ",";
      }
      return json.append(']');
    }
    json.append('"');
    for (char each : ((String) value).toCharArray()) {
      if (each >= ' ' && each != '"' && each != '\\') json.append(each);
      else json.append("\\u00").append(Character.forDigit(each >> 4, 16)).append(Character.forDigit(each & 15, 16));
    }
    return json.append('"');
  }

  private char peek() {
    while (" \n\r\t,:".indexOf(text.charAt(at)) >= 0) at++;
    return text.charAt(at);
  }

  private Object read() {
    char first = peek();
    int begin = at++;
    if (first == '"') return readText();
    if (first == '{') {
      Map<Object, Object> map = new HashMap<>();
      while (peek() != '}') map.put(read(), read());
      at++;
      return map;
    }
    if (first == '[') {
      List<Object> list = new ArrayList<>();
      while (peek() != ']') list.add(read());
      at++;
      return list;
    }
    while (",]} \n".indexOf(text.charAt(at)) < 0) at++;
    return first == 'n' ? null : text.substring(begin, at);
  }

  private String readText() {
    StringBuilder read = new StringBuilder();
    for (char each; (each = text.charAt(at++)) != '"'; read.append(each)) {
      if (each != '\\') continue;
      each = text.charAt(at++);
      int which = "ntrbf".indexOf(each);
      if (which >= 0) each = "\n\t\r\b\f".charAt(which);
      else if (each == 'u') each = (char) Integer.parseInt(text.substring(at, at += 4), 16);
    }
    return read.toString();
  }
}
