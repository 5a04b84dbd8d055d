/** Background scrubbing: finds damage in a running node's files before they are needed. */
package io.quorate.storage.background.scrub;
