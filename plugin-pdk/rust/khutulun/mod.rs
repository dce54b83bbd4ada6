//! The kit for Khutulun plugins in Rust. A plugin observes a host, reports the status of items, and plans steps.
#![allow(dead_code, unused_imports)]
mod contract;
mod form;
mod kernel;
mod serve;

pub use contract::*;
pub use form::{Json, Object};
pub use kernel::log;
use kernel::{ask, end_with};
pub use serde_json::json;
pub use serve::serve;
use std::cell::RefCell;

/// A plugin handles one item at a time. All items are observed first, because observing is forbidden after the first
/// step.
pub trait Plugin {
    /// The observed state of one item.
    type Seen;

    /// Returns the item's observed state.
    fn look(host: &Host, item: &Item) -> Self::Seen;

    /// Returns the item's status: `ready`, `pending` or another phase.
    fn tell(item: &Item, seen: &Self::Seen) -> Answer;

    /// Appends the steps that bring the item to its desired state, if any.
    fn make(item: &Item, seen: &Self::Seen, plan: &Plan);

    /// Appends the steps that remove the item. The item's properties may be missing.
    fn remove(item: &Item, seen: &Self::Seen, plan: &Plan);

    /// Observes all items. Override this if one command can report on many items.
    fn look_all(host: &Host, items: &[Item]) -> Vec<Self::Seen> {
        items.iter().map(|item| Self::look(host, item)).collect()
    }

    /// Handles the verbs `describe`, `place`, `interact` and `logs`.
    fn other(_request: &Request, _item: &Item) -> Option<Answer> {
        None
    }
}

/// The plugin's response for one item.
pub type Answer = ItemResponse;

/// Reports that the item is in its desired state and owns these resources, such as `file:/…` or `unit:…`.
pub fn ready(owned: &[&str]) -> Answer {
    Answer { phase: Some("ready".into()), owned: Some(texts(owned)), ..Answer::default() }
}

/// Reports why the item is not in its desired state yet.
pub fn pending(why: &str) -> Answer {
    Answer { phase: Some("pending".into()), why: Some(why.into()), ..Answer::default() }
}

impl Item {
    /// Returns a string property, or `otherwise` if the property is not set.
    pub fn text<'a>(&'a self, name: &str, otherwise: &'a str) -> &'a str {
        self.properties.get(name).and_then(Json::as_str).unwrap_or(otherwise)
    }

    /// Aborts the call because the item's template is invalid. For a bug in the plugin, panic instead.
    pub fn refuse(&self, why: &str) -> ! {
        end_with(&format!("{}: {why}", self.id))
    }
}

/// Read-only access to the host.
pub struct Host(pub HostFacts);

impl std::ops::Deref for Host {
    type Target = HostFacts;

    fn deref(&self) -> &HostFacts {
        &self.0
    }
}

impl Host {
    /// Runs a command that the manifest lists under `observe`.
    pub fn exec(&self, argv: &[&str]) -> ExecOutput {
        self.run(ExecInput { argv: texts(argv), ..ExecInput::default() })
    }

    /// Like `exec`, but accepts environment variables, standard input and a timeout.
    pub fn run(&self, input: ExecInput) -> ExecOutput {
        ask(host::exec, &input)
    }

    /// Returns whether a file exists, and its text.
    pub fn read_file(&self, path: &str) -> ReadFileOutput {
        ask(host::read_file, &ReadFileInput { path: path.into(), ..ReadFileInput::default() })
    }

    /// Returns the entries of a directory.
    pub fn list_dir(&self, path: &str) -> ListDirOutput {
        ask(host::list_dir, &ListDirInput { path: path.into() })
    }

    /// Returns the instances that match a query.
    pub fn lookup(&self, input: LookupInput) -> Vec<SeenInstance> {
        ask::<LookupOutput>(host::lookup, &input).instances
    }

    /// Sends an HTTP request.
    pub fn http(&self, input: HttpInput) -> HttpOutput {
        ask(host::http, &input)
    }

    /// Calls another plugin, which may observe the host but not change it.
    pub fn call(&self, input: CallPluginInput) -> Response {
        ask(host::call_plugin, &input)
    }
}

/// Collects the steps of one item, which run in the order added.
pub struct Plan {
    item: String,
    keys: RefCell<Vec<String>>,
}

impl Plan {
    /// Appends a command that the manifest lists under `change`. `owns` is the resource that it creates, or an empty
    /// string.
    pub fn exec(&self, why: &str, owns: &str, argv: &[&str]) {
        self.step(why_and(why, owns), ExecInput { argv: texts(argv), ..ExecInput::default() });
    }

    /// Appends a step that writes a file with an octal mode such as `0644`.
    pub fn write(&self, why: &str, path: &str, mode: &str, text: &str) {
        let (path, mode, text) = (path.to_string(), mode.into(), Some(text.into()));
        self.step(
            why_and(why, &format!("file:{path}")),
            WriteFileInput { path, mode, text, ..WriteFileInput::default() },
        );
    }

    /// Appends a step that removes a file or a directory tree.
    pub fn remove(&self, why: &str, path: &str) {
        self.step(
            why_and(why, ""),
            RemoveFileInput { path: path.into(), recursive: Some(true), ..RemoveFileInput::default() },
        );
    }

    /// Appends an `ExecInput`, `WriteFileInput`, `RemoveFileInput`, `SpawnInput` or `EndInput` with a custom step
    /// header.
    pub fn step(&self, mut step: StepHeader, effect: impl Effect) {
        let mut keys = self.keys.borrow_mut();
        step.item = self.item.clone();
        if step.key.is_empty() {
            step.key = format!("{}: {}", self.item, step.why);
        }
        while keys.contains(&step.key) {
            step.key += " again";
        }
        step.needs.get_or_insert_with(Vec::new).extend(keys.last().cloned());
        keys.push(step.key.clone());
        effect.append(step);
    }

    /// Calls another plugin, which appends its own steps.
    pub fn call(&self, input: CallPluginInput) -> Response {
        ask(host::call_plugin, &input)
    }
}

/// The input of a changing host function.
pub trait Effect {
    fn append(self, step: StepHeader);
}

macro_rules! effects {
    ($($input:ident $function:ident,)*) => { $(impl Effect for $input {
        fn append(mut self, step: StepHeader) {
            self.step = step.into();
            ask::<Json>(host::$function, &self);
        }
    })* };
}
effects! { ExecInput exec, WriteFileInput write_file, RemoveFileInput remove_file, SpawnInput spawn, EndInput end, }

fn why_and(why: &str, owns: &str) -> StepHeader {
    let owns = (!owns.is_empty()).then(|| vec![owns.to_string()]);
    StepHeader { why: why.into(), owns, ..StepHeader::default() }
}

fn texts(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| word.to_string()).collect()
}
