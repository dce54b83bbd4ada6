//! An example plugin that creates directories with a given mode.
mod khutulun;

use khutulun::{pending, ready, serve, Answer, Host, Item, Plan, Plugin};

struct Folder;

impl Plugin for Folder {
    /// The directory's path and mode. The mode is empty if the directory does not exist.
    type Seen = (String, String);

    fn look(host: &Host, item: &Item) -> Self::Seen {
        let path = format!("{}/{}", host.paths.data, item.name);
        let mode = host.exec(&["stat", "-c", "%a", "--", &path]).stdout.trim().to_string();
        (path, mode)
    }

    fn tell(_: &Item, (path, mode): &Self::Seen) -> Answer {
        if mode.is_empty() {
            pending("It is not there")
        } else {
            ready(&[&format!("directory:{path}")])
        }
    }

    fn make(item: &Item, (path, mode): &Self::Seen, plan: &Plan) {
        let wanted = item.text("mode", "755");
        if mode.is_empty() {
            let owned = format!("directory:{path}");
            plan.exec(&format!("make {path}"), &owned, &["mkdir", "-p", "-m", wanted, "--", path]);
        } else if mode != wanted {
            plan.exec(&format!("set the mode of {path}"), "", &["chmod", wanted, "--", path]);
        }
    }

    fn remove(_: &Item, (path, mode): &Self::Seen, plan: &Plan) {
        if !mode.is_empty() {
            plan.exec(&format!("remove {path}"), "", &["rm", "-rf", "--", path]);
        }
    }
}

#[unsafe(no_mangle)]
pub extern "C" fn call() -> i32 {
    serve::<Folder>()
}
