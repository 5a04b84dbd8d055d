/** The configuration of a storage node: typed, with units; unknown keys are rejected. */
package io.quorate.storage.platform.config;
