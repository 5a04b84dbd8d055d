package io.quorate.storage.control.job;

/** When the current step of a job is given up. */
public sealed interface Deadline {
  Deadline WITHOUT_PROGRESS = new WithoutProgress();

  /** The step has made no progress for as long as {@code jobs.deadline_ms} allows. */
  record WithoutProgress() implements Deadline {}

  /**
   * A period has passed by the cluster time, whatever the progress. Its start may come from a clock
   * that was ahead, so it also ends when it has elapsed without progress.
   *
   * @param error of the job that misses it
   */
  record At(long sinceMs, long periodMs, String error) implements Deadline {}
}
