import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Renames a module's {@code _start} export to {@code _initialize}. TeaVM builds WASI commands, which run once, but a
 * plugin must be a library that is initialized and then called.
 *
 * <pre>java AsLibrary.java target/command.wasm plugin.wasm</pre>
 */
public class AsLibrary {
  private static final int EXPORTS = 7;

  public static void main(String[] paths) throws IOException {
    ByteBuffer module = ByteBuffer.wrap(Files.readAllBytes(Path.of(paths[0])));
    ByteArrayOutputStream library = new ByteArrayOutputStream();
    library.write(take(module, 8));
    while (module.hasRemaining()) {
      int id = module.get();
      byte[] section = take(module, readNumber(module));
      if (id == EXPORTS) {
        // Each export name is prefixed with its length.
        section = new String(section, StandardCharsets.ISO_8859_1).replace("\u0006_start", "\u000b_initialize")
          .getBytes(StandardCharsets.ISO_8859_1);
      }
      library.write(id);
      writeNumber(library, section.length);
      library.write(section);
    }
    Files.write(Path.of(paths[1]), library.toByteArray());
  }

  private static byte[] take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  /** Reads a LEB128 number: seven bits per byte, lowest first, with the top bit set if more bytes follow. */
  private static int readNumber(ByteBuffer from) {
    int each = from.get();
    return each >= 0 ? each : each & 127 | readNumber(from) << 7;
  }

  private static void writeNumber(ByteArrayOutputStream to, int number) {
    for (; number > 127; number >>= 7) to.write(number & 127 | 128);
    to.write(number);
  }
}
