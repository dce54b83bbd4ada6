import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.teavm.interop.Import;

/**
 * Base class for plugins. All items are observed before the first step. {@code Seen} holds the observed state of one
 * item.
 */
abstract class Khutulun<Seen> {
  abstract Seen look(Host host, Item item);

  abstract Answer tell(Item item, Seen seen);

  abstract void make(Item item, Seen seen, Plan plan);

  /** Appends the steps that remove the item. The item's properties may be missing. */
  abstract void remove(Item item, Seen seen, Plan plan);

  static class Item {
    Object json;

    String id() { return (String) Json.at(json, "id"); }

    String name() { return (String) Json.at(json, "name"); }

    String text(String property, String otherwise) {
      Object value = Json.at(json, "properties", property);
      return value instanceof String ? (String) value : otherwise;
    }
  }

  /** Read-only access to the host. */
  static class Host {
    Object json;

    String data() { return (String) Json.at(json, "paths", "data"); }

    /** Runs a command that the manifest lists under "observe", and returns its standard output. */
    String exec(String... argv) {
      return (String) Json.at(load(hostExec(store(Map.of("argv", List.of(argv))))), "stdout");
    }
  }

  /** Collects the steps of one item, which run in the order added. */
  static class Plan {
    private String item;
    private List<String> before = List.of();

    /** Appends a command that the manifest lists under "change". {@code owns} lists the resources that it creates. */
    void exec(String why, List<String> owns, String... argv) {
      String key = (before.isEmpty() ? item : before.get(0)) + ": " + why;
      Object step = Map.of("key", key, "item", item, "why", why, "owns", owns, "needs", before);
      hostExec(store(Map.of("argv", List.of(argv), "step", step)));
      before = List.of(key);
    }
  }

  static class Answer {
    final Map<String, Object> json = new java.util.HashMap<>();

    Answer(String phase, String... owned) {
      json.put("phase", phase);
      json.put("owned", List.of(owned));
    }
  }

  static Answer ready(String... owned) { return new Answer("ready", owned); }

  static Answer pending(String why) {
    Answer answer = new Answer("pending");
    answer.json.put("why", why);
    return answer;
  }

  /** Handles the current plugin call. An exception is reported to the user. */
  int serve() {
    try {
      byte[] input = new byte[(int) inputLength()];
      for (int i = 0; i < input.length; i++) input[i] = (byte) inputByte(i);
      long block = store(Map.of("items", answer(Json.parse(new String(input, StandardCharsets.UTF_8)))));
      outputSet(block, length(block));
      return 0;
    } catch (RuntimeException error) {
      hostPanic(store(Map.of("message", error.toString())));
      return 1;
    }
  }

  private List<Object> answer(Object request) {
    if (Integer.parseInt((String) Json.at(request, "contract")) > 2) {
      throw new IllegalStateException("this kit supports only contract versions up to 2");
    }
    Object verb = Json.at(request, "verb");
    List<Object> answers = new ArrayList<>();
    if (!List.of("reconcile", "observe", "remove").contains(verb)) return answers;
    Host host = new Host();
    host.json = Json.at(request, "host");
    List<Item> items = new ArrayList<>();
    List<Seen> seen = new ArrayList<>();
    for (Object json : (List<?>) Json.at(request, "items")) {
      Item item = new Item();
      item.json = json;
      items.add(item);
      seen.add(look(host, item));
    }
    for (int i = 0; i < items.size(); i++) {
      Plan plan = new Plan();
      plan.item = items.get(i).id();
      Answer told = verb.equals("remove") ? new Answer("absent") : tell(items.get(i), seen.get(i));
      if (verb.equals("reconcile")) make(items.get(i), seen.get(i), plan);
      if (verb.equals("remove")) remove(items.get(i), seen.get(i), plan);
      told.json.put("id", plan.item);
      answers.add(told.json);
    }
    return answers;
  }

  private static long store(Object value) {
    byte[] bytes = Json.write(value, new StringBuilder()).toString().getBytes(StandardCharsets.UTF_8);
    long block = alloc(bytes.length);
    for (int i = 0; i < bytes.length; i++) storeByte(block + i, bytes[i] & 255);
    return block;
  }

  private static Object load(long block) {
    byte[] bytes = new byte[(int) length(block)];
    for (int i = 0; i < bytes.length; i++) bytes[i] = (byte) loadByte(block + i);
    return Json.parse(new String(bytes, StandardCharsets.UTF_8));
  }

  private static final String KERNEL = "extism:host/env";
  private static final String HOST = "extism:host/user";

  @Import(module = KERNEL, name = "input_length") private static native long inputLength();
  @Import(module = KERNEL, name = "input_load_u8") private static native int inputByte(long at);
  @Import(module = KERNEL, name = "output_set") private static native void outputSet(long block, long length);
  @Import(module = KERNEL, name = "alloc") private static native long alloc(long length);
  @Import(module = KERNEL, name = "length") private static native long length(long block);
  @Import(module = KERNEL, name = "load_u8") private static native int loadByte(long at);
  @Import(module = KERNEL, name = "store_u8") private static native void storeByte(long at, int value);
  @Import(module = HOST, name = "exec") private static native long hostExec(long input);
  @Import(module = HOST, name = "panic") private static native long hostPanic(long input);
}
