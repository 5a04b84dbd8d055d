package io.quorate.runtime.discovery;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.tls.TlsFileException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Function;

/**
 * The option {@code --discover} of both servers. Exits with 2 for invalid arguments or settings,
 * and with 1 if a source has failed or has no addresses.
 */
public final class DiscoverCommand {
  private static final int FAILED = 1;
  private static final int INVALID_USAGE = 2;

  private DiscoverCommand() {}

  /** Prints what {@code discover} finds with the configuration file, and ends the process. */
  public static void run(String server, String[] args, Function<Path, DiscoveryReport> discover) {
    Locale.setDefault(Locale.ROOT);
    // The log goes to System.out, but the table must be the only output.
    PrintStream out = System.out;
    System.setOut(System.err);
    if (args.length != 3 || !args[0].equals("--config") || !args[2].equals("--discover")) {
      System.err.println("usage: quorate " + server + " --config FILE --discover");
      System.exit(INVALID_USAGE);
    }
    try {
      System.exit(discover.apply(Path.of(args[1])).print(out, System.err) ? 0 : FAILED);
    } catch (ConfigException | TlsFileException e) {
      System.err.println("error: " + e.getMessage());
      System.exit(INVALID_USAGE);
    }
  }
}
