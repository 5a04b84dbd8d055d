package io.quorate.client.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The {@link Schema} of the priority in a request that starts a job. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@Schema(
    value =
        "`low` spares requests and takes longer; `high` never pauses for them, and is for operators"
            + " only; absent: `normal`",
    values = {JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH})
@interface JobPriority {}
