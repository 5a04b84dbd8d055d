package io.quorate.system.bench;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The kernel's writing of dirty pages, which would delay the syncs of the next measurement. */
public final class WriteBack {
  private WriteBack() {}

  /** Returns when all that was written so far is on the disk. */
  public static void await() throws IOException, InterruptedException {
    Command.run(List.of("sync"), Map.of(), Await.PATIENCE).orFail();
  }

  /** Drops the files below a directory from the page cache, as a reboot does. */
  public static void evict(Path directory) throws IOException, InterruptedException {
    await();
    String dropEach = "find \"$0\" -type f -exec dd if={} iflag=nocache count=0 status=none ';'";
    Command.run(List.of("sh", "-c", dropEach, directory.toString()), Map.of(), Await.PATIENCE)
        .orFail();
  }
}
