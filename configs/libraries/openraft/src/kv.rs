//! The replicated key-value map.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Put {
    #[serde(default)] // An HTTP request has the key in its path.
    pub key: String,
    pub value: String,
    pub expected: Option<String>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
pub struct Kv {
    values: BTreeMap<String, String>,
    /// The XOR of the hashes of all pairs, which a write updates in constant time.
    hash: u64,
}

impl Kv {
    pub fn get(&self, key: &str) -> Option<String> {
        self.values.get(key).cloned()
    }

    /// Returns false if the key does not have the expected value.
    pub fn put(&mut self, Put { key, value, expected }: Put) -> bool {
        let old = self.values.get(&key).map(String::as_str);
        if expected.is_some_and(|expected| expected != old.unwrap_or("")) {
            return false;
        }
        let hash = |value: &str| BuildHasherDefault::<DefaultHasher>::new().hash_one((&key, value));
        self.hash ^= old.map_or(0, hash) ^ hash(&value);
        self.values.insert(key, value);
        true
    }

    pub fn hash(&self) -> String {
        format!("{:x}", self.hash)
    }
}
