package io.quorate.runtime.settings;

import io.quorate.internal.v1.SettingsRequest;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a server's settings on SIGHUP. Signals that arrive during the start or during a reload
 * cause one further reload.
 *
 * <p>A signal has no response. Under systemd, each outcome is therefore written to a file in the
 * unit's runtime directory, which {@code ExecReload} deletes and then waits for. Reloads run on a
 * thread of their own.
 */
public final class ReloadSignal {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadSignal.class);
  private static final String OUTCOME_FILE = "quorate-reload";

  private final Semaphore signals = new Semaphore(0);

  private ReloadSignal() {}

  /** From here on, SIGHUP does not stop the process. */
  public static ReloadSignal install() {
    ReloadSignal reloads = new ReloadSignal();
    // The JDK supports these classes, but javac's warning about them can't be suppressed.
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle release =
          MethodHandles.publicLookup()
              .bind(reloads.signals, "release", MethodType.methodType(void.class));
      Object former =
          signal
              .getMethod("handle", signal, handler)
              .invoke(
                  null,
                  signal.getConstructor(String.class).newInstance("HUP"),
                  MethodHandleProxies.asInterfaceInstance(
                      handler, MethodHandles.dropArguments(release, 0, signal)));
      if (handler.getField("SIG_IGN").get(null).equals(former)) {
        LOG.info("SIGHUP is ignored, as under nohup; reload with quorate cluster reload");
      }
    } catch (ReflectiveOperationException e) {
      LOG.warn("SIGHUP can't be handled; reload with quorate cluster reload", e);
    }
    return reloads;
  }

  /** Begins to reload, when the server has registered its checks and listeners. */
  public void serve(LiveConfig<?> config) {
    writeOutcome("ok");
    Thread thread =
        new Thread(
            () -> {
              while (true) {
                signals.acquireUninterruptibly();
                var _ = signals.drainPermits();
                writeOutcome(reload(config));
              }
            },
            "reload");
    thread.setDaemon(true);
    thread.start();
  }

  private static String reload(LiveConfig<?> config) {
    try {
      return config.handle(SettingsRequest.Action.RELOAD).getRejection().isEmpty()
          ? "ok"
          : "rejected";
    } catch (RuntimeException e) {
      LOG.error("the reload of the settings failed", e);
      return "failed";
    }
  }

  private static void writeOutcome(String outcome) {
    String directories = System.getenv("RUNTIME_DIRECTORY");
    if (directories != null) {
      Path file = Path.of(directories.split(":", 2)[0], OUTCOME_FILE);
      try {
        Files.writeString(file, outcome + "\n");
      } catch (IOException e) {
        LOG.warn(
            "systemctl reload will fail, its file can't be written file={} error={}",
            file,
            e.toString());
      }
    }
  }
}
