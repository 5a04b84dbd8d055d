package io.quorate.cli.follow;

import io.quorate.cli.delivery.DeliveryTarget;
import io.quorate.cli.prefix.StateSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/** A pulled directory in a delivery. Its program is not a child of the CLI. */
record PullTarget(Puller puller, String prefix) implements DeliveryTarget {
  /** A larger file was not written by a pull. */
  private static final int MAX_FILE_BYTES = 16 << 20;

  @Override
  public void apply(Map<String, byte[]> values) throws IOException, InterruptedException {
    puller.pull(values);
  }

  @Override
  public void checkFirstState(StateSource states) {}

  @Override
  public void abandon() {}

  @Override
  public Map<String, byte[]> leftValues() throws IOException {
    Map<String, byte[]> values = new TreeMap<>();
    for (String name : puller.workspace().load(prefix).files().keySet()) {
      Path file = puller.workspace().root().resolve(name);
      if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
          && Files.size(file) <= MAX_FILE_BYTES) {
        values.put(name, Files.readAllBytes(file));
      }
    }
    return values;
  }

  @Override
  public Map<String, String> checkVariables() {
    return PullHooks.variables(puller.workspace().root());
  }

  @Override
  public OptionalInt exitCode() {
    return OptionalInt.empty();
  }

  @Override
  public boolean isStopping() {
    return false;
  }
}
