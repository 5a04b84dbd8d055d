/**
 * The part of jobs that runs at the leaders of groups: the runner of their steps, and their holds
 * on history.
 */
package io.quorate.storage.control.job.step;
