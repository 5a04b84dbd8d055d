package io.quorate.runtime.settings;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.config.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets keys from a command, such as the client of a key management service. Blocks. Every failure
 * is transient: in a pipeline, even an outage can end with exit code 0.
 */
final class CommandKeySource {
  private static final int MAX_BYTES = 64 << 10;

  private static final int MAX_SECONDS = 60;

  private static final Logger LOG = LoggerFactory.getLogger(CommandKeySource.class);

  private CommandKeySource() {}

  static MasterKeySource run(String setting, String command) {
    try {
      Process process =
          new ProcessBuilder("/bin/sh", "-c", command).redirectError(Redirect.INHERIT).start();
      process.getOutputStream().close();
      LOG.info("waiting for {}, for {} seconds at most", setting, MAX_SECONDS);
      CompletableFuture.delayedExecutor(MAX_SECONDS, TimeUnit.SECONDS).execute(() -> end(process));
      String keys;
      try (InputStream out = process.getInputStream()) {
        keys = new String(out.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
      }
      int code = process.waitFor();
      if (code != 0) {
        throw ConfigException.unavailable(setting + " failed with exit code " + code, null);
      }
      return MasterKeySource.text(keys);
    } catch (SealedException e) {
      throw ConfigException.unavailable(setting + " gave no key: " + e.getMessage(), e);
    } catch (IOException e) {
      throw ConfigException.unavailable(setting + " can't be run: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConfigException.unavailable("interrupted while " + setting + " ran", e);
    }
  }

  /** Kills the process and its descendants: those of a pipeline would keep its output open. */
  private static void end(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
