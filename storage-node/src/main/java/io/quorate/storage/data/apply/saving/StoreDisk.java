package io.quorate.storage.data.apply.saving;

/** The free space on the disk of a replica's store. Its methods may block to measure it. */
public interface StoreDisk {
  StoreDisk UNLIMITED =
      new StoreDisk() {
        @Override
        public boolean isInReserve() {
          return false;
        }

        @Override
        public boolean isExhausted() {
          return false;
        }
      };

  /** Whether further writes take the reserve, so that garbage must be reclaimed before them. */
  boolean isInReserve();

  /** Whether only the last quarter of the reserve is left, which the log and small writes need. */
  boolean isExhausted();
}
