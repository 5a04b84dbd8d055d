package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The output of {@code deploy/site/build}. */
public record ManualSite(Path directory) {
  /** Builds the site, unless it is up to date. */
  public static ManualSite build() throws IOException, InterruptedException {
    Programs.assume("python3");
    Path deploy = Distribution.find().root().resolve("deploy");
    Command.run(List.of(deploy.resolve("site/build").toString()), Map.of(), Duration.ofMinutes(5))
        .orFail();
    return new ManualSite(deploy.resolve("target/site"));
  }

  public Path html() {
    return directory.resolve("html");
  }

  public Path archive() {
    return directory.resolve("quorate-manual.zip");
  }
}
