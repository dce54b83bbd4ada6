use super::contract::{LogInput, PanicInput, host, kernel};
use super::form::{Form, Json};

/// Reads a message from kernel memory in 8-byte words, and the remainder byte by byte.
fn read<Message: Form>(length: u64, word: impl Fn(u64) -> u64, byte: impl Fn(u64) -> u32) -> Message {
    let words = length / 8 * 8;
    let mut bytes: Vec<u8> = (0..words).step_by(8).flat_map(|at| word(at).to_le_bytes()).collect();
    bytes.extend((words..length).map(|at| byte(at) as u8));
    Message::read(&serde_json::from_slice(&bytes).unwrap())
}

pub fn input<Input: Form>() -> Input {
    unsafe { read(kernel::input_length(), |at| kernel::input_load_u64(at), |at| kernel::input_load_u8(at)) }
}

pub fn output(output: impl Form) {
    let text = text(&output);
    unsafe { kernel::output_set(store(&text), text.len() as u64) }
}

fn text(message: &impl Form) -> Vec<u8> {
    message.write().unwrap_or_default().to_string().into_bytes()
}

fn store(text: &[u8]) -> u64 {
    let (words, remainder) = text.as_chunks::<8>();
    unsafe {
        let block = kernel::alloc(text.len() as u64);
        for (at, word) in (block..).step_by(8).zip(words) {
            kernel::store_u64(at, u64::from_le_bytes(*word));
        }
        for (at, byte) in (block + words.len() as u64 * 8..).zip(remainder) {
            kernel::store_u8(at, *byte as u32);
        }
        block
    }
}

/// Calls a host function with JSON input and parses its JSON output.
pub fn ask<Output: Form>(function: unsafe extern "C" fn(u64) -> u64, input: &impl Form) -> Output {
    unsafe {
        let block = function(store(&text(input)));
        read(kernel::length(block), |at| kernel::load_u64(block + at), |at| kernel::load_u8(block + at))
    }
}

/// Writes to the agent's log; `level` is `debug`, `info`, `warning` or `error`.
pub fn log(level: &str, message: &str) {
    ask::<Json>(host::log, &LogInput { level: level.into(), message: message.into() });
}

/// Aborts the call with a message for the user. WebAssembly itself would report only `unreachable`.
pub fn end_with(why: &str) -> ! {
    ask::<Json>(host::panic, &PanicInput { message: why.into(), ..PanicInput::default() });
    std::process::abort()
}
