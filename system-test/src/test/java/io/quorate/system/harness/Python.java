package io.quorate.system.harness;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The virtual environment that has this checkout's Python library. */
public final class Python {
  private Python() {}

  /** Returns the interpreter's path. Skips the calling test if Python is not installed. */
  public static String interpreter() throws IOException, InterruptedException {
    Programs.assume("python3");
    String script = Distribution.find().root().resolve("client/python/environment").toString();
    return Command.run(List.of(script), Map.of(), Await.PATIENCE).orFail().out().strip()
        + "/bin/python";
  }
}
