package io.quorate.storage.control.job;

/** When the current step of a job is given up. */
public sealed interface Deadline {
  Deadline WITHOUT_PROGRESS = new WithoutProgress();

  /** The step has made no progress for as long as {@code jobs.deadline_ms} allows. */
  record WithoutProgress() implements Deadline {}

  /**
   * The wall clock has passed a time, whatever the progress.
   *
   * @param error of the job that misses it
   */
  record At(long atMs, String error) implements Deadline {}
}
