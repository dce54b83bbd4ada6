import java.util.List;
import org.teavm.interop.Export;

public class Folder extends Khutulun<Folder.Seen> {
  static class Seen {
    String path, mode;
  }

  Seen look(Host host, Item item) {
    Seen seen = new Seen();
    seen.path = host.data() + "/" + item.name();
    seen.mode = host.exec("stat", "-c", "%a", "--", seen.path).trim();
    return seen;
  }

  Answer tell(Item item, Seen seen) {
    return seen.mode.isEmpty() ? pending("It is not there") : ready("directory:" + seen.path);
  }

  void make(Item item, Seen seen, Plan plan) {
    String wanted = item.text("mode", "755");
    if (seen.mode.isEmpty()) {
      plan.exec("make " + seen.path, List.of("directory:" + seen.path), "mkdir", "-p", "-m", wanted, "--", seen.path);
    } else if (!seen.mode.equals(wanted)) {
      plan.exec("set the mode of " + seen.path, List.of(), "chmod", wanted, "--", seen.path);
    }
  }

  void remove(Item item, Seen seen, Plan plan) {
    if (!seen.mode.isEmpty()) plan.exec("remove " + seen.path, List.of(), "rm", "-rf", "--", seen.path);
  }

  @Export(name = "call")
  public static int call() {
    return new Folder().serve();
  }

  /**
   * Keeps `call` reachable, because TeaVM drops code that `main` cannot reach. A plugin gets no arguments, so the call
   * never happens.
   */
  public static void main(String[] arguments) {
    if (arguments.length > 0) call();
  }
}
