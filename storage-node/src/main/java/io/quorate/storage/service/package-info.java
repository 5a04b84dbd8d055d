/** What a node serves: the public API, the internal services, and its status and metrics. */
package io.quorate.storage.service;
