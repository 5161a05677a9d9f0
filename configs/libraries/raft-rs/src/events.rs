//! Raft events for ordeal.

/// Prints one event, such as `event!("term", "term": 4)`. `raft` must be the first key, but `json!` sorts the keys.
macro_rules! event {
    ($kind:literal, $($fields:tt)+) => {
        println!(
            "{{\"raft\":\"{}\",\"time\":\"{}\",{}",
            $kind,
            humantime::format_rfc3339_micros(std::time::SystemTime::now()),
            &serde_json::json!({$($fields)+}).to_string()[1..]
        )
    };
}

pub(crate) use event;
