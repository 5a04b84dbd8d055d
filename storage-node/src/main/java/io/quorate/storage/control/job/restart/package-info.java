/** The job that restarts nodes one at a time. */
package io.quorate.storage.control.job.restart;
