/** Pipelining over slow links: how long a link is, and how many batches travel on it at once. */
package io.quorate.runtime.pipeline;
