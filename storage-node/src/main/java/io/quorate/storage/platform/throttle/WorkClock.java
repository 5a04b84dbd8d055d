package io.quorate.storage.platform.throttle;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.locks.LockSupport;

/** The clocks by which the throttle measures and pauses the calling thread. */
public interface WorkClock {
  WorkClock SYSTEM =
      new WorkClock() {
        private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long wallMs() {
          return System.currentTimeMillis();
        }

        @Override
        public long threadCpuNanos() {
          return threads.getCurrentThreadCpuTime();
        }

        @Override
        public void sleep(long nanos) {
          LockSupport.parkNanos(nanos);
        }
      };

  long nanoTime();

  /** Unix time, on which the nodes roughly agree. */
  long wallMs();

  /** The CPU time that the calling thread has used. */
  long threadCpuNanos();

  /** Pauses the calling thread; it may return early. */
  void sleep(long nanos);
}
